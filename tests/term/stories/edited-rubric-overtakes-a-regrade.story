# bounds: a typed score keeps its share of a rubric (Minimum) [score]
# Difference { cell: hw-lists/bob, old: Some(41 of 100, Minimum 41, attempt 0, posted), new: Some(32 of 40, Minimum 32, attempt 0, posted) }
7159 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
6 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":2000}}
9070 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
2349 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
8330 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"homework"}}
252 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"exams","team_set":"pairs"}}
9197 +0h ada create_thread {"assignment":"final","title":"spare","body":"spare","visibility":1,"anonymous":true,"asked_of":2}
6796 +0h ada create_thread {"assignment":"final","title":"spare","body":"spare","visibility":1,"asked_of":2}
2709 +0h ines set_grade {"assignment":"hw-loops","user":"cy","score":1000000}
9710 +0h cy request_regrade {"assignment":"hw-loops","body":"Please look again."}
6946 +0h ada create_thread {"assignment":"hw-lists","title":"spare","body":"spare","visibility":1,"asked_of":2}
8239 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer"}
8477 +0h tom set_marks {"assignment":"hw-lists","user":"bob","marks":[{"criterion":"works","levels":["part"]}]}
4079 +0h bob request_regrade {"assignment":"hw-lists","body":"Please look again."}
1797 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer"}
563 +0h lia set_marks {"assignment":"hw-lists","user":"bob","marks":[{"criterion":"works","points":400000},{"criterion":"style","levels":["full"]}]}
5568 +0h tom decide_regrade {"number":5,"grant":true,"body":"Yes.","entered_score":410000}
1458 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer","lower":true}
