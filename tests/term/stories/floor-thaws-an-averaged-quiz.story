# The floor thaws the score, which then uses the latest attempt instead of the average.
138 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs"}}
2131 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
4025 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788611400000,"submission_types":[300],"group":"labs"}}
9068 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":200000},{"item":2,"points":100000}],"time_limit_seconds":1200,"keep":3,"scores":1,"answers":3}}
7896 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788611400000,"submission_types":[300],"published":true,"group":"labs","late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"late-days","all_members_pay":true,"paid_is_on_time":true,"latest_counts":true}}}
270 +0h ada start_quiz_attempt {"assignment":"quiz"}
6641 +24h root advance {}
701 +49h root advance {}
4735 +0h ines regrade_item {"assignment":"quiz","regrade":{"item":1,"rule":2},"reason":"ambiguous"}
6160 +49h root advance {}
9846 +0h ada start_quiz_attempt {"assignment":"quiz"}
5600 +0h ada save_answer {"assignment":"quiz","number":2,"answer":{"chosen":[1]}}
55 +0h ada finish_quiz_attempt {"assignment":"quiz"}
6018 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":200000},{"item":2,"points":100000}],"time_limit_seconds":1200,"keep":2,"scores":3,"answers":3}}
6705 +0h ines create_announcement {"title":"spare","body":"spare"}
