# secrecy: hidden tests, answer keys and final grades (list_assignments.assignments.late_terms.payers.units)
# (bob, finish_quiz_attempt, Some((list_assignments.assignments.late_terms.payers.units, 2 became 0)))
7277 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"allowance":"tokens","all_members_pay":true},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
3466 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
6203 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":4000}}
7819 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
9761 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
9897 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
5600 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
5921 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"group":"labs"}}
91 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000},{"item":3,"points":200000}],"time_limit_seconds":1200,"keep":1,"scores":1,"answers":3}}
3896 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":400000,"due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"published":true,"group":"labs"}}
2689 ~0h ada start_quiz_attempt {"assignment":"quiz"}
7297 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":400000,"due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"published":true,"group":"labs","late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"working_days":true,"allowance":"late-days","max_units":2,"all_members_pay":true,"paid_is_on_time":true,"latest_counts":true}}}
5285 +49h root advance {}
5772 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"working_days":true,"allowance":"late-days","all_members_pay":true},"team_set":"pairs"}}
1300 ~0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":200000},{"item":2,"points":200000}],"keep":1,"scores":3,"answers":3},"lower":true}
9814 +0h ada start_quiz_attempt {"assignment":"quiz"}
2503 ~0h ada finish_quiz_attempt {"assignment":"quiz"}
4344 +0h bob start_quiz_attempt {"assignment":"quiz"}
6703 ~0h bob finish_quiz_attempt {"assignment":"quiz"}
