# consent: a posted score falls only on purpose (change_grades, Typed)
# Difference { cell: hw-trees/bob, old: Some(79.5 of 10, Typed 80, attempt 1, posted), new: Some(7 of 10, Typed 8, attempt 1, posted, frozen) }
3311 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"late-days","latest_counts":true},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
2951 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
1691 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
7985 +0h ines give_units {"user":"bob","allowance":"late-days","units":2}
6363 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
7446 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"group":"homework","team_set":"pairs"}}
1794 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"group":"homework","team_set":"pairs"}}
404 +13h root advance {}
3450 +0h bob submit {"assignment":"hw-loops","text":"6"}
6647 +49h root advance {}
6665 +24h root advance {}
3506 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
6279 +0h bob submit {"assignment":"hw-lists","text":"15"}
6011 +0h tom give_feedback {"assignment":"hw-lists","students":[{"user":"bob","score":1100000}]}
2595 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
6582 +0h ines update_assignment {"assignment":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
532 +0h ines update_assignment_group {"group":"homework","settings":{"name":"homework","late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"late-days","max_units":2,"paid_is_on_time":true,"latest_counts":true}}}
4913 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":500000,"due_at_ms":1788179400000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"},"lower":true}
4308 +0h bob submit {"assignment":"hw-trees","text":"12"}
1381 +0h ines set_grade {"assignment":"hw-trees","user":"bob","score":800000}
5383 +0h ines update_assignment {"assignment":"hw-trees","settings":{"title":"hw-trees","points_possible":100000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"late-days","max_units":2},"team_set":"pairs"}}
1008 +0h ines change_grades {"assignment":"hw-trees","rule":{"scale_from":1000000}}
