# consent: a posted score falls only on purpose (set_rubric, Typed)
# Difference { cell: hw-loops/bob, old: Some(100 of 10, Typed 100, attempt 0, posted), new: Some(200 of 100, Typed 200, attempt 0, posted) }
2754 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
457 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
572 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
563 +0h tom give_feedback {"assignment":"hw-loops","students":[{"user":"bob","score":1000000}]}
8168 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","due_at_ms":1788708661320,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","team_set":"pairs"},"lower":true}
4505 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":100000,"due_at_ms":1788708661320,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","team_set":"pairs"}}
9449 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}],"extra":true}],"reason":"fairer"}
