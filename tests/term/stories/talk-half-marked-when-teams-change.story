# The second criterion is scored after the teams have changed. It belongs to the team that gave the talk.
1 +0h ines create_team_set {"name":"pairs"}
2 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
3 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
4 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[4],"published":true,"team_set":"pairs"}}
5 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1},{"key":"style","title":"style","points":500000,"scoring":1}]}
6 +24h root advance {}
7 +0h ines set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"works","points":500000}]}
8 +0h ines set_marks {"assignment":"hw-loops","user":"cy","marks":[{"criterion":"works","points":100000}]}
9 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","dee"]}
10 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","bob"]}
11 +0h ines set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"style","points":500000}]}
12 +0h ines set_marks {"assignment":"hw-loops","user":"cy","marks":[{"criterion":"style","points":100000}]}
