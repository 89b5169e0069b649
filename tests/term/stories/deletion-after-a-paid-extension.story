# Deleting the homework returns the late day, which then covers the other homework.
1 +0h ines update_grading_policy {"policy":{"late_days":1,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days","extensions":{"automatic_seconds":86400,"allowance":"late-days"}}}}
2 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true}}
3 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true}}
4 +0h ada request_time {"assignment":"hw-loops","seconds":86400}
5 +180h root advance {}
6 +0h ada submit {"assignment":"hw-lists","text":"7"}
7 +0h ines set_grade {"assignment":"hw-lists","user":"ada","score":1000000}
8 +0h ines delete_assignment {"assignment":"hw-loops"}
