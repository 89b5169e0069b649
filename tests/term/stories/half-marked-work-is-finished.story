# equal-routes: a submission by the staff or a teammate (teammate, Typed)
# Difference { cell: hw-loops/bob, old: Some(90 of 90, Typed 90, attempt 1, posted), new: None }
5080 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
1056 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
1075 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
336 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":400000,"scoring":3,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]}]}
2890 ~1h root advance {}
8669 +0h ines set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"works","levels":["full"]},{"criterion":"style","clear":true}]}
5416 +0h ines set_team {"team_set":"pairs","team":"blue","members":["ada","bob","dee"]}
654 ~0h ada submit {"assignment":"hw-loops","text":"18"}
