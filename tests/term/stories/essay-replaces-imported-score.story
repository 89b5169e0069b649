# consent: a posted score falls only on purpose (set_marks, Typed)
# Difference { cell: quiz/bob, old: Some(28 of 40, Typed 28, attempt 1, posted, waived), new: Some(16 of 40, Automatic 30, attempt 1, posted) }
3973 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":6000}}
8159 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
6046 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788265800000,"submission_types":[300],"group":"labs"}}
7889 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000},{"item":3,"points":200000}],"keep":1,"scores":2,"answers":3}}
2520 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":400000,"due_at_ms":1788265800000,"submission_types":[300],"published":true,"group":"labs"}}
8715 ~49h root advance {}
7598 +0h tom update_item {"number":2,"content":{"kind":1,"prompt":"Q2","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000}}
1658 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":200000},{"item":3,"points":100000}],"keep":2,"scores":1,"answers":3}}
2060 ~0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"latest_counts":true},"allowances":[{"name":"tokens","units":2}]},"lower":true}
3750 +0h bob start_quiz_attempt {"assignment":"quiz"}
8135 ~0h bob save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[1]}}
3957 ~0h bob save_answer {"assignment":"quiz","number":2,"answer":{"chosen":[2]}}
5865 ~0h bob save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
7992 +0h bob finish_quiz_attempt {"assignment":"quiz"}
1978 +0h lia set_marks {"assignment":"quiz","user":"bob","marks":[{"points":100000}]}
2854 ~0h ines change_grades {"assignment":"quiz","csv":"student,score\nbob,28\nfay,28\n"}
2760 ~0h ines set_marks {"assignment":"quiz","user":"bob","marks":[{"points":0}]}
