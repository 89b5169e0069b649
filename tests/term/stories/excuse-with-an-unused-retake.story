# bounds: an excuse keeps full marks full (passed)
# (hw-loops, fay, Total { current: Some(10000), last: Some(10000), letters: [, A], has_problem: false }, Total { current: Some(10000), last: Some(10000), letters: [, B], has_problem: false })
1632 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
6781 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":2000}}
3472 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
6809 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
5647 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788611400000,"lock_at_ms":1788870600000,"submission_types":[1,2],"group":"homework"}}
5475 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
3043 +0h ines create_assignment {"slug":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"retakes"}}
748 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"exams"}}
6403 ~0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"closes_after_seconds":345600},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"passed","formula":"count(max(homework, min(retakes, 70)) >= 70)"}],"results":[{"label":"A","condition":"passed >= 2 and percent(final) >= 80"},{"label":"B","condition":"passed >= 1"},{"label":"F"}]},"lower":true}
7349 +13h root advance {}
