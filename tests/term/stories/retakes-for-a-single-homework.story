# neutral-change: publishing ungraded work changes no sum (improved, no value)
# (hw-loops, ada): {improved: None} against {improved: Some(0)}
6760 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
7580 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
7756 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true}}
5300 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"group":"retakes"}}
5991 +0h ines create_assignment {"slug":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"retakes","points_for_submitting":true}}
9347 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"extensions":{"automatic_seconds":172800,"allowance":"tokens"}},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"improved","formula":"sum(max(homework, retakes))"},{"name":"score","formula":"improved / 3"}]}}
8973 +0h ines delete_assignment {"assignment":"hw-lists"}
