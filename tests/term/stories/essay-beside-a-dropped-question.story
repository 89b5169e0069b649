# With a dropped question, one point off the essay gives exactly the typed 28.5. Nothing is hidden.
366 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":6000}}
3629 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
6497 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"group":"labs"}}
8996 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":200000},{"item":2,"points":100000}],"keep":3,"scores":1,"answers":3}}
291 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788352200000,"lock_at_ms":1789043400000,"submission_types":[300],"published":true,"group":"labs"}}
8401 ~0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000},{"item":3,"points":100000}],"time_limit_seconds":1200,"keep":3,"scores":1,"answers":3}}
3338 +0h ada start_quiz_attempt {"assignment":"quiz"}
2323 ~0h ada save_answer {"assignment":"quiz","number":2,"answer":{"chosen":[1]}}
8528 ~0h ada save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
7414 ~6h root advance {}
7333 +0h ines regrade_item {"assignment":"quiz","regrade":{"item":1,"rule":3},"reason":"ambiguous"}
9965 ~0h tom set_marks {"assignment":"quiz","user":"ada","marks":[{"points":100000}]}
8917 +0h tom set_grade {"assignment":"quiz","user":"ada","score":285000}
