# equal-routes: each attempt of a quiz pays for its own lateness (average)
# (quiz/bob, 7 of 30, Automatic 7, attempt 1, posted, 2 of 30, Automatic 7, attempt 2, posted)
4620 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
7130 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":2000}}
2791 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000}]}
8680 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"group":"labs"}}
7447 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":200000}],"time_limit_seconds":1200,"keep":1,"scores":1,"answers":3}}
4202 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"published":true,"group":"labs"}}
1972 ~0h ines give_feedback {"assignment":"quiz","students":[{"user":"ada","score":10000}]}
7155 +0h bob start_quiz_attempt {"assignment":"quiz"}
1897 ~24h root advance {}
6504 ~0h ines change_grades {"assignment":"quiz","rule":{"add":-30000}}
9130 +0h ines regrade_item {"assignment":"quiz","regrade":{"item":1,"rule":2},"reason":"ambiguous","lower":true}
9332 ~0h bob finish_quiz_attempt {"assignment":"quiz"}
