# bounds: a point on a mark is a point on the raw score (Automatic) [silent]
# (quiz/bob, 10000, 6.6667 of 40, Automatic 6.6667, attempt 1, posted, 8 of 40, Automatic 8, attempt 1, posted)
696 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":4000}}
6993 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
972 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788265800000,"submission_types":[300],"group":"labs"}}
1368 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000},{"item":3,"points":200000}],"time_limit_seconds":1200,"keep":3,"scores":1,"answers":3}}
8031 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":400000,"due_at_ms":1788265800000,"submission_types":[300],"published":true,"group":"labs"}}
2012 +0h bob start_quiz_attempt {"assignment":"quiz"}
9473 +0h bob save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
1721 +0h bob finish_quiz_attempt {"assignment":"quiz"}
5241 +0h ines regrade_item {"assignment":"quiz","regrade":{"item":2,"rule":3},"reason":"ambiguous","lower":true}
4716 +0h ines set_marks {"assignment":"quiz","user":"bob","marks":[{"points":50000}]}
