# Ada is given 95, and is capped at 40. After a curve of -2 and an extension, she has 93.
1 +0h ines update_grading_policy {"policy":{"late_days":0,"late_rule":{"steps":[{"cap":4000}],"allowance":"late-days"}}}
2 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true}}
3 +96h root advance {}
4 +0h ada submit {"assignment":"hw-loops","text":"7"}
5 +0h ines set_grade {"assignment":"hw-loops","user":"ada","score":950000}
6 +0h ines change_grades {"assignment":"hw-loops","rule":{"add":-20000}}
7 +0h ines postpone_dates {"assignments":["hw-loops"],"user":"ada","seconds":432000,"reason":"ill"}
