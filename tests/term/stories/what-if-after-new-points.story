# forecast: a what-if (total)
# (Some(4150), Some(4200), [WhatIfScore { assignment_slug: challenge, score: Some(150000) }], [Difference { cell: challenge/ada, old: Some(39 of 50, Typed 44, attempt 1, posted), new: Some(20 of 50, Typed 20, attempt 1, posted, frozen, own) }, Difference { cell: hw-loops/ada, old: None, new: Some(40 of 100, Typed 40, attempt 1, posted, own) }])
1495 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
5123 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
2445 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework"}}
9827 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"extra","points_for_submitting":true}}
1437 +0h ines set_rubric {"assignment":"challenge","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}]}],"reason":"fairer"}
8102 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"working_days":true},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
7826 +24h root advance {}
740 +0h ada submit {"assignment":"challenge","text":"3"}
2385 +0h ines change_grades {"assignment":"challenge","rule":{"at_least":440000}}
274 +0h ines set_rubric {"assignment":"challenge","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":400000,"scoring":3,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}],"extra":true}],"reason":"fairer","lower":true}
3602 +0h ines set_rubric {"assignment":"challenge","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer","lower":true}
6256 +0h lia comment_on_line {"assignment":"challenge","user":"ada","line":1,"text":"Why?"}
