# repetition: restoring a rule restores the scores (update_assignment, Automatic)
# Difference { cell: quiz/eli, old: Some(0 of 40, Automatic 0, attempt 1, posted), new: None }
6639 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs"}}
2929 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000}]}
947 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788870600000,"lock_at_ms":1789561800000,"submission_types":[300],"group":"labs"}}
2834 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":200000},{"item":3,"points":100000}],"time_limit_seconds":1200,"keep":2,"scores":1,"answers":3}}
5412 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":400000,"due_at_ms":1788870600000,"lock_at_ms":1789561800000,"submission_types":[300],"published":true,"group":"labs"}}
233 +0h eli start_quiz_attempt {"assignment":"quiz"}
8605 +24h root advance {}
8307 +0h eli start_quiz_attempt {"assignment":"quiz"}
7858 +0h eli save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
3499 +6h root advance {}
2849 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":400000,"due_at_ms":1788870600000,"lock_at_ms":1789561800000,"submission_types":[300],"published":true,"group":"labs","points_for_submitting":true}}
