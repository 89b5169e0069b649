# repetition: restoring a rule restores the scores (update_assignment, Automatic)
# Difference { cell: quiz/dee, old: None, new: Some(30 of 30, Automatic 30, attempt 1) }
544 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs"}}
135 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000}]}
7004 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788870600000,"lock_at_ms":1789561800000,"submission_types":[300],"group":"labs","sections":["B"]}}
2224 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000},{"item":3,"points":100000}],"time_limit_seconds":1200,"keep":1,"scores":3,"answers":3}}
8265 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788870600000,"lock_at_ms":1789561800000,"submission_types":[300],"published":true,"group":"labs","sections":["B"]}}
1519 +0h dee start_quiz_attempt {"assignment":"quiz"}
7984 +0h dee save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
7581 ~1h root advance {}
7207 ~0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788870600000,"lock_at_ms":1789561800000,"submission_types":[300],"published":true,"group":"labs","points_for_submitting":true,"sections":["B"]}}
