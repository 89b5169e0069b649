# consent: a higher score lowers nobody (regrade, other Automatic) [score]
# (hw-lists/bob, 55.504 of 100, Automatic 75.504, attempt 1, posted, Difference { cell: hw-lists/ada, old: Some(80 of 100, Automatic 100, attempt 1, posted), new: Some(56.504 of 100, Typed 70.63, attempt 1, posted) })
2464 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"closes_after_seconds":345600,"allowance":"late-days","all_members_pay":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
3917 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
7738 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
2952 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
1440 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"team_set":"pairs"}}
9734 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"team_set":"pairs"}}
4640 +49h root advance {"disks_full":false}
7208 +0h ada submit {"assignment":"hw-loops","text":"7"}
391 +49h root advance {"disks_full":false}
6279 +0h ada submit {"assignment":"hw-lists","text":"2"}
6235 +0h ines change_grades {"assignment":"hw-lists","rule":{"highest":555000,"users":["bob"],"within_possible":true}}
