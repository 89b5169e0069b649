# neutral-change: publishing ungraded work changes no sum (no longer calculated)
# (redo-loops, ada)
3422 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":4,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"allowance":"tokens","paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
2515 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
2340 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
5575 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
2219 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true}}
1151 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
9451 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
6035 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"group":"retakes","retake":{"allowance":"tokens","units":1},"team_set":"pairs"}}
2631 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":4,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"allowance":"tokens","paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"improved","formula":"sum(max(homework, retakes))"},{"name":"score","formula":"improved / 3"}]}}
4838 +0h ada submit {"assignment":"hw-loops","text":"4"}
1902 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"retakes","points_for_submitting":true}}
471 +0h tom give_feedback {"assignment":"final","students":[{"user":"ada","score":900000}]}
