# Missing work gets 50 %, but a bonus that nobody submits earns nothing.
1 +0h ines update_grading_policy {"policy":{"late_days":0,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days"},"missing_percent":5000}}
2 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":10000}}
3 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":1000,"bonus":true}}
4 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
5 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"extra"}}
6 +0h ada submit {"assignment":"hw-loops","text":"7"}
7 +0h ines set_grade {"assignment":"hw-loops","user":"ada","score":850000}
8 +24h root advance {}
