# repetition: repeating a raw score keeps its curve (route 0) [score]
# Typing Dee's raw score again drops the late penalty of her average, so 9 becomes 10.
530 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":4,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"tokens","all_members_pay":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
4769 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":6000}}
394 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
2880 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
4672 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"retakes","points_for_submitting":true,"retake":{"allowance":"tokens","units":1}}}
8598 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788352200000,"submission_types":[300],"group":"labs"}}
500 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000}],"time_limit_seconds":1200,"keep":3,"scores":1,"answers":3}}
5783 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":200000,"due_at_ms":1788352200000,"submission_types":[300],"published":true,"group":"labs"}}
4991 +6h root advance {}
7 +0h dee start_quiz_attempt {"assignment":"quiz"}
5505 +0h dee submit {"assignment":"redo-loops","text":"7"}
622 +24h root advance {}
6670 +0h dee start_quiz_attempt {"assignment":"quiz"}
6959 +0h dee save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[2]}}
564 +0h dee finish_quiz_attempt {"assignment":"quiz"}
6905 +0h ines change_grades {"assignment":"quiz","rule":{"add":50000,"within_possible":true,"section":"B"}}
