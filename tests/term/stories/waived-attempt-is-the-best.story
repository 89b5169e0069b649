# equal-routes: two steps in the other order (set_grade and update_assignment, totals)
# Some(((ada, Total { current: Some(9500), last: Some(9500), letters: [A, A], has_problem: false }, [2, 2]), (ada, Total { current: Some(9500), last: Some(9500), letters: [A, A], has_problem: false }, [0, 2])))
5769 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"late-days","unit_seconds":172800,"extensions":{"automatic_seconds":172800}},"allowances":[{"name":"tokens","units":2}]}}
7134 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":2000}}
9683 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
4659 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"group":"labs"}}
5226 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":200000}],"keep":1,"scores":1,"answers":3}}
371 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"published":true,"group":"labs"}}
4955 +49h root advance {}
8785 +13h root advance {}
1734 +6h root advance {}
4278 +0h ada start_quiz_attempt {"assignment":"quiz"}
8015 +0h ada save_answer {"assignment":"quiz","number":2,"answer":{"chosen":[1]}}
2922 +0h ada finish_quiz_attempt {"assignment":"quiz"}
3204 +0h root update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"published":true,"group":"labs","late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"allowance":"late-days","max_units":2,"extensions":{"automatic_seconds":172800,"allowance":"tokens"}}}}
9258 +24h root advance {}
8863 +0h ada start_quiz_attempt {"assignment":"quiz"}
2267 +0h ada save_answer {"assignment":"quiz","number":2,"answer":{"chosen":[1]}}
184 +0h ada finish_quiz_attempt {"assignment":"quiz"}
4117 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"published":true,"group":"labs","late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"late-days","all_members_pay":true}},"lower":true}
7861 +0h ines set_grade {"assignment":"quiz","user":"ada","score":285000,"waive_late":true}
