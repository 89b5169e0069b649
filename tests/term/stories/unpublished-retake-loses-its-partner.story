# neutral-change: publishing ungraded work changes no sum (improved)
# (redo-lists, ada): [(improved, Some(2600000))] against [(improved, Some(1900000))]
624 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
6424 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
8399 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
7945 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
9979 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
3847 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"retakes","points_for_submitting":true,"team_set":"pairs"}}
1038 +0h ines create_assignment {"slug":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"group":"retakes","team_set":"pairs"}}
4959 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"working_days":true,"allowance":"late-days"},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"improved","formula":"sum(max(homework, retakes))"},{"name":"score","formula":"improved / 3"}]}}
4687 +0h ines update_assignment {"assignment":"redo-lists","settings":{"title":"redo-lists","points_possible":1100000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"retakes","team_set":"pairs"},"lower":true}
7681 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"retakes","team_set":"pairs"}}
7028 +0h ines open_room_code {"assignment":"hw-loops"}
529 +0h ada check_in {"code":"hw-loops"}
4169 +0h ines set_grade {"assignment":"hw-lists","user":"ada","score":700000}
7837 +0h ada choose_attempt {"assignment":"hw-loops","attempt":2}
