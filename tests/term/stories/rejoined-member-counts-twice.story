# Ada is back on the team grade, and must get the next raise only once.
1 +0h ines create_team_set {"name":"pairs"}
2 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
3 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"team_set":"pairs"}}
4 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1},{"key":"style","title":"style","points":500000,"scoring":1}]}
5 +0h ada submit {"assignment":"hw-loops","text":"7"}
6 +0h ines set_marks {"assignment":"hw-loops","user":"bob","marks":[{"criterion":"works","points":300000},{"criterion":"style","points":400000}]}
7 +0h ines set_grade {"assignment":"hw-loops","user":"ada","score":500000,"only_this_student":true}
8 +0h ines set_marks {"assignment":"hw-loops","user":"bob","marks":[{"criterion":"works","points":450000}]}
9 +0h ines set_grade {"assignment":"hw-loops","user":"ada","score":850000}
10 +0h ines set_marks {"assignment":"hw-loops","user":"bob","marks":[{"criterion":"works","points":500000}]}
