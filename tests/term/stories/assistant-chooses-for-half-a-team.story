# Lia assists in section A. Dee is in B.
1 +0h ines create_team_set {"name":"pairs"}
2 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","dee"]}
3 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"team_set":"pairs"}}
4 +0h ada submit {"assignment":"hw-loops","text":"7"}
5 +1h root advance {}
6 +0h ada submit {"assignment":"hw-loops","text":"wrong file"}
7 +0h ines set_grade {"assignment":"hw-loops","user":"ada","score":200000}
8 +0h lia choose_attempt {"assignment":"hw-loops","user":"ada","attempt":1,"reason":"wrong file"}
9 +0h lia set_grade {"assignment":"hw-loops","user":"ada","score":900000}
