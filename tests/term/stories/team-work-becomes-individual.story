# equal-routes: recalculating finds nothing to do (update_assignment, Missing) [score]
# Difference { cell: hw-lists/bob, old: Some(0 of 100, Missing 0, attempt 0, posted), new: None }
7437 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"working_days":true},"allowances":[{"name":"tokens","units":2}]}}
3270 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
752 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
8098 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
9509 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
4181 +6h root advance {"disks_full":true}
4878 +0h ines set_override {"assignment":"hw-lists","user":"bob","settings":{"due":{"at_ms":1788269400000}},"reason":"in hospital","lower":true}
7761 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework"}}
