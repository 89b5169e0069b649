# Marks for a team's chosen attempt keep the members' scores equal.
3039 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
7084 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
4471 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
9128 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","sections":["A"],"team_set":"pairs"}}
605 +0h bob submit {"assignment":"hw-loops","text":"1"}
3575 +0h bob submit {"assignment":"hw-loops","text":"4"}
6080 +0h ines give_feedback {"assignment":"hw-loops","students":[{"user":"bob","score":0}]}
8645 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}],"extra":true}],"reason":"fairer","lower":true}
2252 +0h ines give_feedback {"assignment":"hw-loops","students":[{"user":"ada","score":700000}]}
5060 +0h ines set_grade {"assignment":"hw-loops","user":"bob","score":700000,"waive_late":true}
2619 +0h ines choose_attempt {"assignment":"hw-loops","attempt":1,"user":"bob","reason":"wrong file"}
7773 +0h tom set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"style","points":400000},{"criterion":"docs","levels":["full"]}]}
6903 +0h tom set_grade {"assignment":"hw-loops","user":"ada","score":555000,"waive_late":true}
6050 +0h ines set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"works","points":350000}]}
