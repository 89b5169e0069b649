# equal-routes: two steps in the other order (give_feedback and set_override, Typed)
# Difference { cell: hw-loops/eli, old: Some(0 of 100, Typed 0, attempt 0, posted), new: None }
453 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":4,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"tokens","paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}]}}
188 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
9587 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
3083 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"lock_at_ms":1788697800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
2098 +49h root advance {}
4160 +0h ines set_override {"assignment":"hw-loops","user":"eli","settings":{"excused":true},"reason":"in hospital","lower":true}
7630 +0h tom give_feedback {"assignment":"hw-loops","students":[{"user":"eli","score":0}]}
