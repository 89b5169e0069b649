# A what-if replaces the curve, even if it repeats the raw score.
7804 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
6094 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
2438 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
4901 +0h tom set_grade {"assignment":"hw-lists","user":"ada","score":800000}
9312 +0h ines change_grades {"assignment":"hw-lists","rule":{"add":50000}}
4525 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":2500,"interval":2},"late_days":2,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"late-days","paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"weighted","formula":"sum(homework * [0.2, 0.3, 0.5])"},{"name":"score","formula":"weighted"}]}}
