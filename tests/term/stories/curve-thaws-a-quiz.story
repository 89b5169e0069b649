# origin: a person's score stays (curve Automatic, then finish_quiz_attempt) [score]
# (quiz/cy, 20 of 20, Automatic 20, attempt 2, posted, Some(19.54 of 20, Automatic 19.54, attempt 3, posted))
7862 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":4000}}
4970 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
848 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788611400000,"lock_at_ms":1789302600000,"submission_types":[300],"group":"labs"}}
4589 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000}],"keep":3,"scores":1,"answers":3}}
3923 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":200000,"due_at_ms":1788611400000,"lock_at_ms":1789302600000,"submission_types":[300],"published":true,"group":"labs"}}
2947 +0h bob finish_quiz_attempt {"assignment":"quiz"}
3210 +0h ines regrade_item {"assignment":"quiz","regrade":{"item":2,"rule":2},"reason":"ambiguous"}
8720 +0h bob start_quiz_attempt {"assignment":"quiz"}
6456 +0h bob finish_quiz_attempt {"assignment":"quiz"}
7910 +0h ines set_grade {"assignment":"quiz","user":"bob","score":170000,"waive_late":true}
6399 +0h ines change_grades {"assignment":"quiz","rule":{"highest":220000,"section":"A"}}
6177 +0h cy start_quiz_attempt {"assignment":"quiz"}
8322 +0h cy save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[1]}}
8592 +0h cy finish_quiz_attempt {"assignment":"quiz"}
7985 +0h cy start_quiz_attempt {"assignment":"quiz"}
3994 +0h cy save_answer {"assignment":"quiz","number":2,"answer":{"chosen":[1]}}
9302 +0h cy finish_quiz_attempt {"assignment":"quiz"}
7723 +0h ines regrade_item {"assignment":"quiz","regrade":{"item":2,"rule":4},"reason":"ambiguous"}
5409 +0h ines change_grades {"assignment":"quiz","rule":{"highest":180000,"within_possible":true}}
8561 +0h tom change_grades {"assignment":"quiz","clear":{"users":["bob"]}}
9282 +0h ines change_grades {"assignment":"quiz","rule":{"mean":220000,"within_possible":true}}
9860 +0h cy start_quiz_attempt {"assignment":"quiz"}
6168 +0h cy finish_quiz_attempt {"assignment":"quiz"}
