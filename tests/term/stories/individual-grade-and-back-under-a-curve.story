# A member who rejoins the team's grade has the team's score, also under a curve.
4405 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
4317 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
2559 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
5275 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
4881 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}]}
2850 +0h tom set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"works","levels":["part"]}],"overall":{"adjustment":50000,"waive_late":true}}
8413 +0h ines change_grades {"assignment":"hw-loops","rule":{"add":20000,"within_possible":true}}
8052 ~0h ines set_marks {"assignment":"hw-loops","user":"bob","marks":[{"criterion":"works","points":400000}]}
