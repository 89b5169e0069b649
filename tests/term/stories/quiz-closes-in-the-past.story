# A closing date in the past ends Bob's running attempt at an earlier time, so the two orders differ.
5980 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
7948 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
6998 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs"}}
8782 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000}]}
9613 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"group":"labs"}}
2885 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":200000}],"keep":3,"scores":2,"answers":3}}
2703 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"published":true,"group":"labs"}}
1434 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[4],"published":true,"group":"exams"}}
5712 +24h root advance {}
6181 +24h root advance {}
4590 +49h root advance {}
9244 +49h root advance {}
6885 +0h bob start_quiz_attempt {"assignment":"quiz"}
4622 +0h bob save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[1]}}
9234 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"working_days":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"exam-grade","formula":"max(percent(final), percent(exams))"},{"name":"score","formula":"0.4 * percent(homework) + 0.6 * exam-grade"}]},"lower":true}
9594 +0h bob finish_quiz_attempt {"assignment":"quiz"}
1003 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788352200000,"lock_at_ms":1788726600000,"submission_types":[300],"published":true,"group":"homework"}}
