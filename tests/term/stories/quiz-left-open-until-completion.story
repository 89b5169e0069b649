# Completing the course ends the attempt, so the gradebook warns of it beforehand.
1 +0h ines update_grading_policy {"policy":{"late_days":0,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days"},"missing_percent":0}}
2 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no","right":false},{"text":"maybe","right":false}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no","right":false},{"text":"maybe","right":false}],"topics":["loops"],"difficulty":2,"points":100000}]}
3 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788352200000,"submission_types":[300]}}
4 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000}],"time_limit_seconds":0,"keep":1,"scores":1,"answers":3}}
5 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","due_at_ms":1788352200000,"submission_types":[300],"points_possible":200000,"published":true}}
6 +0h ada start_quiz_attempt {"assignment":"quiz"}
7 +0h ada save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[1]}}
8 +0h ada save_answer {"assignment":"quiz","number":2,"answer":{"chosen":[1]}}
9 +2000h root advance {}
10 +0h ines update_course {"state":3}
