# secrecy: an unposted score (explain_course_grade.outlook.to)
# (gus, set_grade, Some((explain_course_grade.outlook.to, 32 became 24)))
8131 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
5998 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs"}}
2345 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
4252 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
6239 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"group":"labs"}}
7193 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000}],"time_limit_seconds":1200,"keep":3,"scores":2,"answers":3}}
8838 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":200000,"due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"published":true,"group":"labs"}}
189 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788438600000,"lock_at_ms":1788697800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"exams","team_set":"pairs"}}
2374 +0h ines enroll {"user":"gus","type":1,"section":"A"}
8620 +0h ines give_units {"user":"gus","allowance":"late-days","units":2,"reason":"in hospital"}
4174 +0h eli submit {"assignment":"final","text":"11"}
2858 +49h root advance {}
2460 +24h root advance {}
2470 +0h ines set_team {"team_set":"pairs","team":"red","members":["cy","eli","gus"],"lower":true}
3667 +0h cy start_quiz_attempt {"assignment":"quiz"}
8146 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days","unit_seconds":172800,"max_units":2,"all_members_pay":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"days_off":{"weekend":[6]},"show_points":true}}
6372 +0h ines update_assignment {"assignment":"final","settings":{"title":"final","points_possible":500000,"due_at_ms":1788352200000,"lock_at_ms":1788697800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"exams","team_set":"pairs"}}
879 +0h cy submit {"assignment":"final","text":"2"}
8497 +0h ines set_team {"team_set":"pairs","team":"green","members":["cy"]}
1874 +6h root advance {}
8237 +0h tom set_grade {"assignment":"final","user":"gus","score":350000,"attempt":1,"waive_late":true}
