# consent: a posted score falls only on purpose (set_rubric, frozen Automatic)
# Difference { cell: hw-loops/cy, old: Some(40 of 40, Automatic 40, attempt 1, posted, frozen), new: Some(40 of 50, Automatic 50, attempt 1, posted) }
3628 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
1398 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
6254 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"team_set":"pairs"}}
602 +13h root advance {}
532 +0h cy submit {"assignment":"hw-loops","text":"12"}
2186 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":900000,"due_at_ms":1788093000000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}]},"team_set":"pairs"}}
7937 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer","lower":true}
4659 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer"}
