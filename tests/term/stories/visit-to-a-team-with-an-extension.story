# Ada is overdue when she joins Cy, so she doesn't take his extension with her.
1 +0h ines update_grading_policy {"policy":{"late_days":0,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days"}}}
2 +0h ines create_team_set {"name":"pairs"}
3 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"team_set":"pairs"}}
4 +0h ines postpone_dates {"assignments":["hw-loops"],"user":"cy","seconds":604800,"reason":"ill"}
5 +48h root advance {}
6 +0h tom set_team {"team_set":"pairs","team":"red","members":["ada","cy"]}
7 +0h tom set_team {"team_set":"pairs","team":"red","members":["cy"]}
8 +48h root advance {}
9 +0h ada submit {"assignment":"hw-loops","text":"final"}
10 +0h ines set_grade {"assignment":"hw-loops","user":"ada","score":900000}
