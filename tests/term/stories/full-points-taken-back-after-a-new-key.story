# The corrected key still applies in the end.
1 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no","right":false},{"text":"maybe","right":false}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no","right":false},{"text":"maybe","right":false}],"topics":["loops"],"difficulty":2,"points":100000}]}
2 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788352200000,"lock_at_ms":1788697800000,"submission_types":[300],"post_manually":true}}
3 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000}],"time_limit_seconds":1200,"keep":1,"scores":1,"answers":3}}
4 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","due_at_ms":1788352200000,"lock_at_ms":1788697800000,"submission_types":[300],"post_manually":true,"points_possible":200000,"published":true}}
5 +0h ada start_quiz_attempt {"assignment":"quiz"}
6 +0h ada save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[1]}}
7 +0h ada save_answer {"assignment":"quiz","number":2,"answer":{"chosen":[1]}}
8 +0h ada finish_quiz_attempt {"assignment":"quiz"}
9 +0h bob start_quiz_attempt {"assignment":"quiz"}
10 +0h bob save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[2]}}
11 +0h bob save_answer {"assignment":"quiz","number":2,"answer":{"chosen":[1]}}
12 +0h bob finish_quiz_attempt {"assignment":"quiz"}
13 +0h ines update_item {"number":1,"content":{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":false},{"text":"no","right":true},{"text":"maybe","right":false}],"topics":["loops"],"difficulty":2,"points":100000}}
14 +0h ines regrade_item {"assignment":"quiz","regrade":{"item":1,"rule":140},"reason":"x"}
15 +0h ines regrade_item {"assignment":"quiz","regrade":{"item":1,"rule":2},"reason":"x"}
16 +0h ines regrade_item {"assignment":"quiz","regrade":{"item":1,"rule":4},"reason":"x"}
