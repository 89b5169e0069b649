# consent: a posted score falls only on purpose (set_marks, frozen Typed)
# Difference { cell: quiz/bob, old: Some(28 of 40, Typed 28, attempt 1, posted, frozen), new: Some(20 of 40, Automatic 30, attempt 1, posted) }
5337 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
1207 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
1597 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs"}}
642 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
6874 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788611400000,"lock_at_ms":1789302600000,"submission_types":[300],"group":"labs"}}
8824 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":200000},{"item":2,"points":100000},{"item":3,"points":100000}],"time_limit_seconds":1200,"keep":1,"scores":1,"answers":3}}
62 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":400000,"due_at_ms":1788611400000,"lock_at_ms":1789302600000,"submission_types":[300],"published":true,"group":"labs"}}
8541 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[4],"published":true,"group":"exams"}}
2215 +24h root advance {}
7140 +24h root advance {}
6966 +49h root advance {}
5005 +24h root advance {}
2109 +24h root advance {}
6834 +24h root advance {}
9340 +0h bob start_quiz_attempt {"assignment":"quiz"}
2393 +0h bob save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[1]}}
387 +0h bob save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
5707 +0h bob finish_quiz_attempt {"assignment":"quiz"}
8157 +0h tom give_feedback {"assignment":"quiz","students":[{"user":"bob","score":280000}]}
5443 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"allowance":"late-days","max_units":2,"paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"top","formula":"sum(best(2, homework))"},{"name":"score","formula":"top / 4 + percent(final) / 2"}],"show_points":true}}
643 +0h tom set_marks {"assignment":"quiz","user":"bob","marks":[{"points":100000}]}
