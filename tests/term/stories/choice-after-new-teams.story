# The chosen attempt also counts for Bob, who has left the team since.
1 +0h ines create_team_set {"name":"pairs"}
2 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
3 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"team_set":"pairs"}}
4 +0h ada submit {"assignment":"hw-loops","text":"7"}
5 +1h root advance {}
6 +0h ada submit {"assignment":"hw-loops","text":"wrong file"}
7 +48h root advance {}
8 +0h ines set_grade {"assignment":"hw-loops","user":"ada","score":200000}
9 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","cy"]}
10 +0h ines choose_attempt {"assignment":"hw-loops","user":"ada","attempt":1,"reason":"wrong file"}
11 +0h ines set_grade {"assignment":"hw-loops","user":"ada","score":900000}
