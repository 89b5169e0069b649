# equal-routes: a score by another command or teammate (upload, Typed)
# Difference { cell: hw-lists/bob, old: Some(80 of 100, Typed 80, attempt 0, posted), new: Some(71 of 100, Typed 101, attempt 1, posted) }
2841 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
4637 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
9290 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
3324 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"group":"homework","points_for_submitting":true,"team_set":"pairs"}}
4967 ~24h root advance {}
7099 +13h root advance {}
323 ~24h root advance {}
6229 +24h root advance {}
309 ~13h root advance {}
7992 +24h root advance {}
6143 ~0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788784200000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"latest_counts":true},"team_set":"pairs"},"lower":true}
5696 +0h ines set_grade {"assignment":"hw-lists","user":"bob","score":800000}
5840 +24h root advance {}
8558 +24h root advance {}
7893 ~24h root advance {}
9205 ~0h tom submit_for_student {"assignment":"hw-lists","user":"ada","text":"1","reason":"in hospital"}
3625 +0h tom give_feedback {"assignment":"hw-lists","students":[{"user":"ada","score":1000000}]}
4076 ~0h ines set_grade {"assignment":"hw-lists","user":"ada","score":1010000}
