# The late attempt joins the average once the essay is read. Its late days must not depend on the essay's score.
5596 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":2,"late_rule":{"allowance":"late-days","unit_seconds":172800,"max_units":2,"paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
3613 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs"}}
8567 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
831 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"group":"labs"}}
5104 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":200000},{"item":3,"points":200000}],"time_limit_seconds":1200,"keep":3,"scores":3,"answers":3}}
5957 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":500000,"due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"published":true,"group":"labs"}}
4792 +0h bob start_quiz_attempt {"assignment":"quiz"}
1886 +0h bob save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
4111 +49h root advance {}
6336 +0h bob start_quiz_attempt {"assignment":"quiz"}
1389 +0h bob finish_quiz_attempt {"assignment":"quiz"}
854 +0h ines set_marks {"assignment":"quiz","user":"bob","marks":[{"points":50000}]}
