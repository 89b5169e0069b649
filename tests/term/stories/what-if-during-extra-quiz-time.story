# forecast: a what-if (total)
# (Some(7900), Some(8000), [WhatIfScore { assignment_slug: quiz, score: Some(237000) }], [Difference { cell: quiz/cy, old: None, new: Some(24 of 30, Typed 24, attempt 1, posted, own) }])
9013 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}]},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
5311 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs"}}
4996 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
9904 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788611400000,"lock_at_ms":1789302600000,"submission_types":[300],"group":"labs"}}
9804 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000},{"item":3,"points":100000}],"keep":3,"scores":1,"answers":3}}
1281 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788611400000,"lock_at_ms":1789302600000,"submission_types":[300],"published":true,"group":"labs"}}
7466 +6h root advance {}
501 +24h root advance {}
2888 +13h root advance {}
2415 +24h root advance {}
9469 +24h root advance {}
8341 +0h cy start_quiz_attempt {"assignment":"quiz"}
8664 +0h ines add_quiz_time {"assignment":"quiz","selection":{"everyone":true},"seconds":3600,"reason":"alarm"}
4358 +6h root advance {}
9786 +0h ines delete_assignment {"assignment":"survey"}
