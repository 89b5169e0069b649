# bounds: raising a score lowers no grade (the score falls)
# (quiz/cy, 10 of 50, Automatic 12.5, attempt 2, 225000, Total { current: Some(2000), last: Some(2000), letters: [F, F], has_problem: false }, Total { current: Some(0), last: Some(0), letters: [F, F], has_problem: false })
8879 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":2000}}
9776 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000}]}
1410 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"group":"labs"}}
9149 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":200000},{"item":2,"points":200000},{"item":3,"points":100000}],"time_limit_seconds":1200,"keep":3,"scores":3,"answers":3}}
1868 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":500000,"due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"published":true,"group":"labs"}}
5404 +6h root advance {}
4574 +0h cy start_quiz_attempt {"assignment":"quiz"}
155 +0h cy save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[1]}}
6595 +24h root advance {}
1097 +24h root advance {}
2165 +0h cy start_quiz_attempt {"assignment":"quiz"}
2054 +0h cy save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
6983 +0h cy finish_quiz_attempt {"assignment":"quiz"}
1720 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":1000,"interval":2},"missing_percent":0,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"working_days":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
955 +0h ines set_marks {"assignment":"quiz","user":"cy","marks":[{"points":50000}]}
