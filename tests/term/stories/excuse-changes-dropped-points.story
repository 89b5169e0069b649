# bounds: an excuse keeps full marks full (no columns)
# (hw-loops, eli, Total { current: Some(10000), last: Some(10000), letters: [A, A], has_problem: false }, Total { current: Some(10000), last: Some(10000), letters: [C, C], has_problem: false })
8444 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000,"drop_lowest":1}}
4626 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":2000}}
5295 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":2000}}
9830 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
8438 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
4215 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
4765 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]}]}
3882 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
7211 +0h ines create_assignment {"slug":"meeting","settings":{"title":"meeting","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[5],"published":true,"group":"labs"}}
8279 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"exams","team_set":"pairs"}}
7873 +0h ines set_override {"assignment":"hw-trees","section":"B","settings":{"excused":true},"reason":"in hospital","lower":true}
7625 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"allowance":"late-days"},"allowances":[{"name":"tokens","units":2}],"days_off":{"weekend":[7]},"results":[{"label":"A","condition":"points >= 350"},{"label":"C","condition":"points >= 200"},{"label":"F"}]}}
