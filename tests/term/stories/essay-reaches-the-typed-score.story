# bounds: a point on a mark is a point on the raw score (Typed) [score]
# (quiz/bob, 10000, 21 of 30, Typed 21, attempt 1, posted, waived, 21 of 30, Typed 21, attempt 1, posted, waived)
6147 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":6000}}
2931 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
6096 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788352200000,"submission_types":[300],"group":"labs"}}
2243 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000},{"item":3,"points":100000}],"time_limit_seconds":1200,"keep":1,"scores":1,"answers":3}}
9509 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788352200000,"submission_types":[300],"published":true,"group":"labs"}}
9505 +0h ines regrade_item {"assignment":"quiz","regrade":{"item":1,"rule":1,"options":[2]},"reason":"ambiguous"}
1845 +0h bob start_quiz_attempt {"assignment":"quiz"}
2827 +0h bob save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[2]}}
5803 +0h bob save_answer {"assignment":"quiz","number":2,"answer":{"chosen":[1]}}
2504 +0h bob save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
7009 +0h bob finish_quiz_attempt {"assignment":"quiz"}
8422 +0h ines set_marks {"assignment":"quiz","user":"bob","marks":[{"points":0}]}
3447 +0h tom set_grade {"assignment":"quiz","user":"bob","score":210000,"waive_late":true}
