# An essay's score and a regrade of a question give the same grade in either order.
7773 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs"}}
2538 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
7300 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788611400000,"lock_at_ms":1789302600000,"submission_types":[300],"group":"labs"}}
5505 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":200000},{"item":2,"points":200000},{"item":3,"points":100000}],"time_limit_seconds":1200,"keep":3,"scores":2,"answers":3}}
286 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":500000,"due_at_ms":1788611400000,"lock_at_ms":1789302600000,"submission_types":[300],"published":true,"group":"labs"}}
1739 +0h dee start_quiz_attempt {"assignment":"quiz"}
1028 +0h dee save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[1]}}
8290 +0h dee save_answer {"assignment":"quiz","number":2,"answer":{"chosen":[1]}}
3716 ~0h dee save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
5029 +24h root advance {}
9453 +0h tom set_marks {"assignment":"quiz","user":"dee","marks":[{"points":50000}]}
613 +0h tom change_grades {"assignment":"quiz","csv":"student,score\nbob,40\ndee,40\n"}
350 +0h tom update_item {"number":1,"content":{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}}
5992 +0h ines regrade_item {"assignment":"quiz","regrade":{"item":1,"rule":140},"reason":"ambiguous","lower":true}
1345 ~0h tom set_marks {"assignment":"quiz","user":"dee","marks":[{"points":50000}]}
