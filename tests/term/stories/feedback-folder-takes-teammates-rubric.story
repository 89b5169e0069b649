# agreement: an assignment's scores (rubric)
# hw-loops/ada: 0 against 1100000
9624 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
1776 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
5937 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
3419 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
7519 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":400000,"scoring":3,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}],"extra":true}]}
8434 +0h bob submit {"assignment":"hw-loops","text":"13"}
2986 +0h ines set_marks {"assignment":"hw-loops","user":"bob","marks":[{"criterion":"works","levels":["part"]},{"criterion":"style","points":400000},{"criterion":"docs","levels":["full"]}]}
5185 +0h ines set_team {"team_set":"pairs","team":"green","members":["bob"],"lower":true}
332 +0h bob submit {"assignment":"hw-loops","text":"12"}
5999 +0h tom set_grade {"assignment":"hw-loops","user":"bob","score":277500,"waive_late":true}
7776 +0h ines give_feedback {"assignment":"hw-loops","students":[{"user":"ada","score":0}]}
