# Pairs change for the next homework. Dee then hands in the old one.
1 +0h ines update_grading_policy {"policy":{"late_days":0,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days"}}}
2 +0h ines create_team_set {"name":"pairs"}
3 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
4 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
5 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"team_set":"pairs"}}
6 +0h ines postpone_dates {"assignments":["hw-loops"],"user":"dee","seconds":1209600,"reason":"ill"}
7 +0h ada submit {"assignment":"hw-loops","text":"7"}
8 +24h root advance {}
9 +0h ines set_grade {"assignment":"hw-loops","user":"ada","score":950000}
10 +100h root advance {}
11 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","dee"]}
12 +0h ines set_team {"team_set":"pairs","team":"blue","members":["bob","cy"]}
13 +48h root advance {}
14 +0h dee submit {"assignment":"hw-loops","text":"8"}
15 +0h ines set_grade {"assignment":"hw-loops","user":"dee","score":400000}
