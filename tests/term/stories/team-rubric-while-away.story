# absence: leaving and returning (set_marks, Some(Rubric))
# (hw-lists/ada, [Some(55 of 50, Rubric 55, attempt 0, posted), None]): (Some(550000), false) against (None, false)
8461 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000,"drop_lowest":1}}
4455 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
969 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
8371 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
3909 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}]}
8073 +24h root advance {}
2395 +0h ines set_marks {"assignment":"hw-lists","user":"bob","marks":[{"criterion":"works","levels":["full"]}],"overall":{"adjustment":50000}}
