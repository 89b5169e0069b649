# secrecy: an unposted score (get_assignment.assignment.late_terms.payers.units)
# (bob, set_marks, Some((get_assignment.assignment.late_terms.payers.units, 0 became 1)))
1002 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":4,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"tokens","unit_seconds":172800,"max_units":2,"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
2193 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
8461 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs"}}
8932 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000}]}
4321 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"group":"labs"}}
4404 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000},{"item":3,"points":100000}],"time_limit_seconds":1200,"keep":3,"scores":3,"answers":3}}
5536 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"published":true,"group":"labs"}}
2772 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"published":true,"group":"exams"}}
4433 +13h root advance {}
6151 +49h root advance {}
6784 +6h root advance {}
2971 +0h bob start_quiz_attempt {"assignment":"quiz"}
7416 +0h ines set_override {"assignment":"quiz","section":"A","settings":{"due":{"at_ms":1788427800000}},"reason":"in hospital","lower":true}
2216 +49h root advance {}
5280 +0h bob start_quiz_attempt {"assignment":"quiz"}
8964 +0h bob save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
9714 +49h root advance {}
2208 +6h root advance {}
2392 +49h root advance {}
8759 +0h ines update_assignment_group {"group":"labs","settings":{"name":"labs","late_rule":{"allowance":"tokens","max_units":2,"paid_is_on_time":true,"latest_counts":true,"extensions":{"automatic_seconds":172800}}}}
2582 +0h ines submit_for_student {"assignment":"final","user":"bob","text":"1","reason":"in hospital"}
8489 +0h tom set_marks {"assignment":"quiz","user":"bob","marks":[{"points":100000}]}
