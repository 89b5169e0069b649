# repetition: restoring a rule restores the scores (update_assignment, Automatic) [score]
# Difference { cell: quiz/fay, old: Some(5 of 40, Automatic 5, attempt 1, posted), new: None }
5476 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs"}}
6875 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
6212 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"group":"labs"}}
7276 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":200000},{"item":2,"points":100000},{"item":3,"points":100000}],"keep":1,"scores":1,"answers":3}}
6735 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":400000,"due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"published":true,"group":"labs"}}
9220 +0h fay start_quiz_attempt {"assignment":"quiz"}
4837 +0h fay save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
5119 +0h tom end_quiz_attempts {"assignment":"quiz","users":["fay"],"reason":"left","no_more_attempts":true}
3497 +0h ines set_marks {"assignment":"quiz","user":"fay","marks":[{"points":50000}]}
6426 +0h ines reopen_quiz_attempts {"assignment":"quiz","selection":{"users":["fay"]},"seconds":600,"reason":"power cut"}
9400 +24h root advance {"disks_full":false}
6271 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":400000,"due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"published":true,"group":"labs","points_for_submitting":true},"lower":true}
