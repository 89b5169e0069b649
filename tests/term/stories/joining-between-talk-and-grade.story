# Cy signs up for a team whose talk is half scored, and must not get its grade.
1 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
2 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
3 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[4],"published":true,"team_set":"pairs"}}
4 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1},{"key":"style","title":"style","points":500000,"scoring":1}]}
5 +24h root advance {}
6 +0h ines set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"works","points":500000}]}
7 +0h cy join_team {"team_set":"pairs","team":"red"}
8 +0h ines set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"works","points":500000},{"criterion":"style","points":450000}]}
