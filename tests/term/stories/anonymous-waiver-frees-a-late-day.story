# secrecy: who wrote anonymous work (explain_scores.scores.steps)
# (tom, set_grade, Some((explain_scores.scores.steps, [] became [{kind:10,count:1,allowance:late-days}])))
4649 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
6713 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true}}
8826 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true}}
1022 +0h ada submit {"assignment":"hw-loops","text":"16"}
7430 +0h ines set_grade {"assignment":"hw-loops","user":"ada","score":1000000}
2597 +0h ines post_grades {"assignment":"hw-loops"}
3837 +24h root advance {}
7193 +0h cy submit {"assignment":"hw-lists","text":"0"}
1938 +13h root advance {}
9077 +0h cy submit {"assignment":"hw-loops","text":"17"}
7084 +0h tom mark_attendance {"assignment":"hw-loops","users":["cy"],"presence":2,"section":"B"}
5208 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"late-days","max_units":2,"all_members_pay":true},"allowances":[{"name":"tokens","units":2}]}}
2615 +0h ines set_grade {"assignment":"hw-lists","user":"cy","score":920000,"waive_late":true}
