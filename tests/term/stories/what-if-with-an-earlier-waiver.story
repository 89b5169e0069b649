# forecast: a what-if (total)
# (Some(6500), Some(7950), [WhatIfScore { assignment_slug: hw-lists, score: Some(500000) }], [Difference { cell: hw-lists/eli, old: Some(50 of 100, Missing 50, attempt 0, posted), new: Some(79 of 100, Typed 80, attempt 1, posted, own) }, Difference { cell: quiz/eli, old: Some(27.75 of 50, Typed 27.75, attempt 0, posted, waived), new: Some(40 of 50, Typed 40, attempt 1, posted, waived, own) }])
3502 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":5000,"late_days":3,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"working_days":true,"allowance":"tokens","paid_is_on_time":true,"extensions":{"automatic_seconds":172800}},"allowances":[{"name":"tokens","units":2}]}}
213 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
2958 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":2000}}
956 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
5017 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
3230 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
4091 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"group":"labs"}}
3554 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":200000},{"item":3,"points":200000}],"time_limit_seconds":1200,"keep":3,"scores":1,"answers":3}}
887 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":500000,"due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"published":true,"group":"labs"}}
8091 +49h root advance {}
8376 +0h ines set_grade {"assignment":"quiz","user":"eli","score":277500,"waive_late":true}
1098 +0h eli start_quiz_attempt {"assignment":"quiz"}
9662 +24h root advance {}
3145 +0h ada submit {"assignment":"hw-trees","text":"1"}
