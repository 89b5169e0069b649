# bounds: doubling a rubric doubles its totals (Rubric)
# (hw-loops/dee, 36.6667 of 50, Rubric 36.6667, attempt 1, posted, 40 of 100, Rubric 40, attempt 1, posted)
5685 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
5609 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework"}}
121 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}]}
7768 +0h dee submit {"assignment":"hw-loops","text":"5"}
1470 +0h root set_marks {"assignment":"hw-loops","user":"dee","marks":[{"criterion":"works","levels":["part"]},{"criterion":"style","points":400000},{"criterion":"docs","levels":["full"]}]}
3231 +0h dee submit {"assignment":"hw-loops","text":"7"}
6321 +0h tom set_marks {"assignment":"hw-loops","user":"dee","marks":[{"criterion":"works","levels":["part"]},{"criterion":"style","levels":["part"]}]}
6147 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer"}
5955 +0h cy submit {"assignment":"hw-loops","text":"16"}
