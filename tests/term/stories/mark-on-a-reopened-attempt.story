# bounds: a point on a mark is a point on the raw score (Automatic) [score]
# (quiz/bob, 10000, 5 of 40, Automatic 5, attempt 1, posted, waived, 5 of 40, Automatic 5, attempt 1, posted, waived)
7107 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs"}}
6089 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
3705 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"group":"labs","sections":["B"]}}
3666 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000},{"item":3,"points":200000}],"time_limit_seconds":1200,"keep":3,"scores":1,"answers":3}}
7265 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":400000,"due_at_ms":1788265800000,"lock_at_ms":1788957000000,"submission_types":[300],"published":true,"group":"labs","sections":["A"]}}
4181 +0h bob start_quiz_attempt {"assignment":"quiz"}
6194 +0h bob save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
2671 +13h root advance {"disks_full":false}
3974 +0h lia reopen_quiz_attempts {"assignment":"quiz","selection":{"users":["bob"]},"seconds":600,"reason":"power cut"}
5635 +0h ines set_marks {"assignment":"quiz","user":"bob","marks":[{"points":50000}],"overall":{"waive_late":true}}
6154 +0h ines change_grades {"assignment":"quiz","rule":{"add":-30000}}
7079 +24h root advance {"disks_full":true}
843 +0h ines change_grades {"undo":"0"}
