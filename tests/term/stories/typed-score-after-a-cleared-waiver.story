# equal-routes: a score by another command or teammate (import, Typed) [score]
# Difference { cell: hw-lists/ada, old: Some(54.5 of 100, Typed 55.5, attempt 1, posted), new: Some(55.5 of 100, Typed 55.5, attempt 1, posted, waived) }
7118 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"allowance":"tokens","max_units":2,"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
4952 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
2402 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
9277 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
1757 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788438600000,"lock_at_ms":1788697800000,"submission_types":[1,2],"published":true,"group":"homework"}}
4661 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"group":"extra","points_for_submitting":true,"team_set":"pairs"}}
2045 +24h root advance {"disks_full":true}
8493 +0h ines update_assignment {"assignment":"challenge","settings":{"title":"challenge","points_possible":1100000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"extra","points_for_submitting":true,"team_set":"pairs"},"lower":true}
1563 +0h ada submit {"assignment":"challenge","text":"14"}
7876 ~49h root advance {"disks_full":false}
2447 ~0h ada submit {"assignment":"hw-lists","text":"5"}
8352 ~0h ines set_grade {"assignment":"hw-lists","user":"ada","score":1000000,"waive_late":true,"keep_curve":true}
9407 ~0h ines change_grades {"assignment":"hw-lists","clear":{"users":["ada"]}}
7394 ~0h ines set_grade {"assignment":"hw-lists","user":"ada","score":555000,"keep_curve":true}
