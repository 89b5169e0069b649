# consent: a posted score falls only on purpose (set_rubric, Typed) [score]
# Difference { cell: final/dee, old: Some(24.38 of 90, Typed 24.38, attempt 0, posted), new: Some(27.0778 of 100, Typed 27.0778, attempt 0, posted) }
6651 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
8587 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"exams"}}
2582 ~0h ines set_rubric {"assignment":"final","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":400000,"scoring":3,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}]}],"reason":"fairer","lower":true}
7033 ~0h tom set_grade {"assignment":"final","user":"eli","score":720000,"waive_late":true}
138 ~0h ines change_grades {"assignment":"final","rule":{"mean":270000,"within_possible":true}}
8017 +0h tom set_grade {"assignment":"final","user":"dee","score":650000,"keep_curve":true}
2127 +0h ines set_rubric {"assignment":"final","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"docs","title":"docs","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}],"extra":true}],"reason":"fairer"}
