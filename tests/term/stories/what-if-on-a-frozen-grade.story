# forecast: a what-if (total)
# (Some(7525), Some(7425), [WhatIfScore { assignment_slug: hw-lists, score: Some(790000) }, WhatIfScore { assignment_slug: quiz, score: Some(192000) }], [Difference { cell: quiz/fay, old: Some(24 of 30, Typed 30, attempt 1, posted, frozen), new: Some(18 of 30, Typed 24, attempt 1, posted, frozen, own) }, Difference { cell: hw-lists/fay, old: None, new: Some(79 of 100, Typed 80, attempt 1, posted, own) }])
562 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"tokens","unit_seconds":172800,"paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
4920 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000,"drop_lowest":1}}
8324 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":2000}}
7427 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000}]}
1539 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
4353 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"group":"labs"}}
9409 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":200000}],"time_limit_seconds":1200,"keep":1,"scores":1,"answers":3}}
1585 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"published":true,"group":"labs"}}
8697 +1h root advance {}
8148 +0h fay submit {"assignment":"hw-lists","text":"18"}
5640 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"allowance":"tokens","refuse_unpaid":true}},"lower":true}
9454 +0h ines update_assignment_group {"group":"labs","settings":{"name":"labs","weight":2000,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"tokens","unit_seconds":172800,"paid_is_on_time":true}},"lower":true}
6591 +49h root advance {}
8404 +0h fay start_quiz_attempt {"assignment":"quiz"}
6815 +49h root advance {}
7616 +0h ines set_grade {"assignment":"quiz","user":"fay","score":300000}
3314 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"late-days","all_members_pay":true,"latest_counts":true},"allowances":[{"name":"tokens","units":1}]}}
1913 +0h ines give_units {"user":"fay","allowance":"tokens","units":-1,"reason":"in hospital"}

