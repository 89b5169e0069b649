# The smaller rubric gives Cy 0.0001 more than his share, which the preview may count as a rise.
8372 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
2635 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
2706 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}]}
1814 +0h tom change_grades {"assignment":"hw-loops","csv":"student,score\nada,165\ncy,165\n","raw_scores":true}
548 +0h tom give_feedback {"assignment":"hw-loops","students":[{"user":"ada","score":1060000}]}
3689 +0h ines change_grades {"assignment":"hw-loops","rule":{"mean":1650000}}
5686 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer"}
