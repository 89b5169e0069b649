# repetition: restoring a rule restores the scores (update_assignment, totals)
# Some(((fay, Total { current: Some(3333), last: Some(3333), letters: [D, D], has_problem: false }, [2, 2]), (fay, Total { current: Some(3333), last: Some(3333), letters: [D, D], has_problem: false }, [4, 2])))
5776 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":5000,"late_days":4,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days","all_members_pay":true},"allowances":[{"name":"tokens","units":2}]}}
9649 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":2000}}
4880 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
6182 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"group":"labs"}}
1199 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000},{"item":3,"points":100000}],"keep":2,"scores":1,"answers":3}}
5191 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"published":true,"group":"labs"}}
8901 +24h root advance {}
619 +24h root advance {}
2425 +0h fay start_quiz_attempt {"assignment":"quiz"}
5767 +0h fay save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
9932 +0h fay finish_quiz_attempt {"assignment":"quiz"}
1126 +0h tom set_marks {"assignment":"quiz","user":"fay","marks":[{"points":100000}],"overall":{"waive_late":true}}
2402 +0h fay start_quiz_attempt {"assignment":"quiz"}
3216 +0h fay save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
8058 +24h root advance {}
6637 +49h root advance {}
8867 +24h root advance {}
458 +49h root advance {}
3161 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"post_manually":true,"published":true,"group":"labs","points_for_submitting":true,"late_rule":{"closes_after_seconds":345600,"working_days":true,"allowance":"tokens","paid_is_on_time":true}}}
