# Ada has a week more, so Bob has too. Ada drops out, and is taken off the team.
1 +0h ines update_grading_policy {"policy":{"late_days":0,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days"},"missing_percent":0}}
2 +0h ines create_team_set {"name":"pairs"}
3 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
4 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"team_set":"pairs"}}
5 +0h ines postpone_dates {"assignments":["hw-loops"],"user":"ada","seconds":604800,"reason":"ill"}
6 +96h root advance {}
7 +0h ines set_team {"team_set":"pairs","team":"red","members":["bob"]}
8 +1h root advance {}
9 +0h bob submit {"assignment":"hw-loops","text":"7"}
10 +0h ines set_grade {"assignment":"hw-loops","user":"bob","score":900000}
