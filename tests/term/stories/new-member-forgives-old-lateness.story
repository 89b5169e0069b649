# Cy had no part in the work of Ada and Bob.
1 +0h ines update_grading_policy {"policy":{"late_days":0,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days"}}}
2 +0h ines create_team_set {"name":"pairs"}
3 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
4 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
5 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"team_set":"pairs"}}
6 +0h ines postpone_dates {"assignments":["hw-loops"],"user":"cy","seconds":604800,"reason":"ill"}
7 +72h root advance {}
8 +0h ada submit {"assignment":"hw-loops","text":"7"}
9 +0h ines set_grade {"assignment":"hw-loops","user":"ada","score":900000}
10 +24h root advance {}
11 +0h cy submit {"assignment":"hw-loops","text":"8"}
12 +0h ines set_grade {"assignment":"hw-loops","user":"cy","score":700000}
13 +500h root advance {}
14 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob","cy"]}
