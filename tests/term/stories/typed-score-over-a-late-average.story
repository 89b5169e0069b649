# bounds: raising a score lowers no grade (the score falls) [score]
# (quiz/cy, 15 of 30, Automatic 15, attempt 2, 160000, Total { current: Some(5000), last: Some(5000), letters: [C, C], has_problem: false }, Total { current: Some(4833), last: Some(4833), letters: [D, D], has_problem: false })
2569 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
9523 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":2000}}
6032 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000}]}
9049 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788438600000,"lock_at_ms":1789129800000,"submission_types":[300],"group":"labs"}}
8757 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":200000}],"keep":3,"scores":1,"answers":3}}
2226 +13h root advance {}
709 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788438600000,"lock_at_ms":1789129800000,"submission_types":[300],"post_manually":true,"published":true,"group":"homework"}}
4110 +49h root advance {}
7029 +0h cy start_quiz_attempt {"assignment":"quiz"}
6220 +0h cy save_answer {"assignment":"quiz","number":2,"answer":{"chosen":[1]}}
7300 +0h cy finish_quiz_attempt {"assignment":"quiz"}
1396 +49h root advance {}
6507 +6h root advance {}
4621 +6h root advance {}
1702 +24h root advance {}
5888 +0h cy start_quiz_attempt {"assignment":"quiz"}
9477 +0h cy save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[1]}}
4207 +0h cy finish_quiz_attempt {"assignment":"quiz"}
5651 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":4,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"late-days","max_units":2,"all_members_pay":true},"allowances":[{"name":"tokens","units":2}]},"lower":true}
1390 +13h root advance {}
