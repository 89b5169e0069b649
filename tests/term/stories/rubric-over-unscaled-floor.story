# A new rubric doesn't lower a posted score that has a floor and was never scaled.
8674 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
7839 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
3857 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}]}
1897 ~0h ines set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"works","levels":["full"]},{"criterion":"style","points":150000}]}
1873 +0h ines change_grades {"assignment":"hw-loops","rule":{"at_least":990000}}
1266 ~0h ines set_rubric {"assignment":"hw-loops","reason":"fairer"}
6612 ~0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":100000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"latest_counts":true}},"lower":true}
7472 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer"}
