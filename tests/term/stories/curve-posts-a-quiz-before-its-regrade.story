# A curve posts no grade, so it can't freeze a quiz's score before a regrade.
4985 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs"}}
2196 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000}]}
1697 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788265800000,"submission_types":[300],"post_manually":true,"group":"labs"}}
3479 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000}],"time_limit_seconds":1200,"keep":1,"scores":1,"answers":3}}
5279 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":200000,"due_at_ms":1788265800000,"submission_types":[300],"post_manually":true,"published":true,"group":"labs"}}
8825 +0h bob start_quiz_attempt {"assignment":"quiz"}
9316 ~0h bob save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[1]}}
9542 ~0h bob finish_quiz_attempt {"assignment":"quiz"}
4760 ~0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":200000,"due_at_ms":1788265800000,"submission_types":[300],"published":true,"group":"labs"}}
9133 +0h ines update_item {"number":1,"content":{"kind":1,"prompt":"Q1","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000}}
6889 +0h ines regrade_item {"assignment":"quiz","regrade":{"item":1,"rule":140},"reason":"ambiguous"}
