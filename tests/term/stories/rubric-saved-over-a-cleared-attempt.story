# round-trip: settings (set_rubric, Rubric) [score]
# Difference { cell: hw-loops/ada, old: None, new: Some(58.75 of 90, Rubric 58.75, attempt 1, posted) }
4758 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
9497 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
3762 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":400000,"scoring":3,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}]}
7359 ~0h tom submit_for_student {"assignment":"hw-loops","user":"ada","text":"16","submitted_at_ms":1788260400260,"reason":"in hospital"}
3460 ~0h lia set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"works","levels":["part"]},{"criterion":"style","points":350000},{"criterion":"docs","levels":["part"]}],"overall":{"adjustment":-50000}}
1151 ~0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer"}
580 ~0h ada submit {"assignment":"hw-loops","text":"12"}
7012 ~0h ines set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"works","points":150000},{"criterion":"style","points":150000}]}
5831 +0h ines set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"works","clear":true},{"criterion":"style","levels":["full"]}]}
