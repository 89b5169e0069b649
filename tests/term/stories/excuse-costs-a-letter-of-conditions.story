# bounds: an excuse keeps full marks full (no columns)
6069 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
4788 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
2360 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
9612 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
8782 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
5362 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]}]}
3222 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[4],"published":true,"group":"exams"}}
7657 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"working_days":true,"extensions":{"automatic_seconds":172800,"allowance":"tokens"}},"allowances":[{"name":"tokens","units":2}],"results":[{"label":"A","condition":"min(homework) >= 80 and sum(exams) >= 90"},{"label":"C","condition":"mean(homework) >= 40"},{"label":"F"}]}}
8321 +0h ines set_override {"assignment":"hw-lists","section":"B","settings":{"excused":true},"reason":"in hospital"}
2335 +0h ines create_assignment {"slug":"exam-a","settings":{"title":"exam-a","points_possible":1000000,"due_at_ms":1788618600000,"submission_types":[4],"published":true,"group":"exams","sections":["A"]}}
3837 +0h ines set_rubric {"assignment":"exam-a","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}]}
5083 +0h tom set_marks {"assignment":"exam-a","user":"dee","marks":[{"criterion":"works","points":350000}]}
9268 +0h ines update_assignment_group {"group":"exams","settings":{"name":"exams","late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"extensions":{"automatic_seconds":172800,"allowance":"tokens"}}},"lower":true}
