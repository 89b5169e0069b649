# equal-routes: recalculating finds nothing to do (overtaken jobs, Missing)
# Difference { cell: redo-loops/eli, old: None, new: Some(50 of 100, Missing 50, attempt 0, posted) }
5028 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":5000,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"working_days":true},"allowances":[{"name":"tokens","units":2}]}}
4696 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
6959 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
7518 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"group":"retakes","retake":{"allowance":"tokens","units":1},"team_set":"pairs"}}
6989 ~0h ines update_assignment {"assignment":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1},"team_set":"pairs"}}
569 ~6h root advance {}
627 +24h root advance {}
6889 +24h root advance {}
8534 +13h root advance {}
3928 ~0h ines update_enrollment {"user":"eli","state":3,"reason":"in hospital"}
9303 ~0h ines update_assignment {"assignment":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788492600000,"submission_types":[1,2],"published":true,"group":"retakes","late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"working_days":true},"retake":{"allowance":"tokens","units":1},"team_set":"pairs"}}
7438 +0h ines update_enrollment {"user":"eli","state":2}
