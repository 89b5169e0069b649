# bounds: a point on a mark is a point on the raw score (Automatic) [score]
# (quiz/ada, -10000, 25 of 40, Automatic 25, attempt 1, 25 of 40, Automatic 25, attempt 2)
3791 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs"}}
7761 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
4758 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"post_manually":true,"group":"labs"}}
9723 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":200000},{"item":2,"points":100000},{"item":3,"points":100000}],"time_limit_seconds":1200,"keep":1,"scores":1,"answers":3}}
1618 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":400000,"due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"post_manually":true,"published":true,"group":"labs"}}
6233 +0h ada start_quiz_attempt {"assignment":"quiz"}
232 +0h ada save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[2]}}
9846 +0h ada save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
7232 +0h ada finish_quiz_attempt {"assignment":"quiz"}
8204 +0h ada start_quiz_attempt {"assignment":"quiz"}
3036 +0h ada save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[2]}}
3570 +0h ada save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
2960 +0h tom set_marks {"assignment":"quiz","user":"ada","marks":[{"points":50000}]}
9616 +24h root advance {"disks_full":true}
605 +0h tom set_marks {"assignment":"quiz","user":"ada","marks":[{"points":100000}]}
4827 +0h tom set_marks {"assignment":"quiz","user":"ada","marks":[{"points":50000}]}
