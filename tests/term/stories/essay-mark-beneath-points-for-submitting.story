# bounds: a point on a mark is a point on the raw score (Automatic) [score]
# (quiz/dee, -10000, 35 of 50, Automatic 35, attempt 1, waived, 35 of 50, Automatic 35, attempt 1, waived)
9293 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":4000}}
9998 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
3192 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788438600000,"lock_at_ms":1789129800000,"submission_types":[300],"group":"labs"}}
8824 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":200000},{"item":3,"points":200000}],"time_limit_seconds":1200,"keep":1,"scores":3,"answers":3}}
1704 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":500000,"due_at_ms":1788438600000,"lock_at_ms":1789129800000,"submission_types":[300],"published":true,"group":"labs"}}
1051 +0h dee start_quiz_attempt {"assignment":"quiz"}
2708 +0h dee save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
8610 +0h dee finish_quiz_attempt {"assignment":"quiz"}
4369 +0h ines set_marks {"assignment":"quiz","user":"dee","marks":[{"points":50000}],"overall":{"waive_late":true}}
1525 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":500000,"due_at_ms":1788438600000,"lock_at_ms":1788863400000,"submission_types":[300],"published":true,"group":"labs","points_for_submitting":true},"lower":true}
4766 +0h ines change_grades {"assignment":"quiz","rule":{"mean":350000,"skip_zeros":true}}
