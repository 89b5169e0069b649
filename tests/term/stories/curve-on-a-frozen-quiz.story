# equal-routes: adding points before or after an extension (entered)
# (quiz/ada, 2.56 of 30, Automatic 8.56, attempt 2, posted, frozen): 135600 against 150000
5009 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
1562 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":6000}}
6043 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000}]}
5031 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"post_manually":true,"group":"labs"}}
955 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000},{"item":3,"points":100000}],"keep":1,"scores":1,"answers":3}}
2600 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"post_manually":true,"published":true,"group":"labs"}}
3384 +49h root advance {}
3032 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":200000}],"time_limit_seconds":1200,"keep":2,"scores":1,"answers":3}}
2802 +0h ada start_quiz_attempt {"assignment":"quiz"}
2870 +0h ada save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[1]}}
5995 +0h ada save_answer {"assignment":"quiz","number":2,"answer":{"chosen":[1]}}
2385 +0h ines regrade_item {"assignment":"quiz","regrade":{"item":1,"rule":1,"options":[2]},"reason":"ambiguous","lower":true}
3722 +24h root advance {}
1245 +0h ines change_grades {"assignment":"quiz","rule":{"mean":166500,"users":["ada"]}}
5586 +0h ada start_quiz_attempt {"assignment":"quiz"}
8876 +0h ada save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[2]}}
3338 +0h ada finish_quiz_attempt {"assignment":"quiz"}
7456 +0h ines post_grades {"assignment":"quiz"}
8445 +0h ines regrade_item {"assignment":"quiz","regrade":{"item":1,"rule":4},"reason":"ambiguous"}
