# repetition: restoring a rule restores the scores (update_assignment, Missing)
# Difference { cell: hw-lists/gus, old: None, new: Some(0 of 100, Missing 0, attempt 0, posted) }
3335 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}]},"allowances":[{"name":"tokens","units":2}]}}
3708 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
9461 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
7145 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
4866 +1h root advance {}
7796 +0h ines enroll {"user":"gus","type":1,"section":"A"}
5116 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
