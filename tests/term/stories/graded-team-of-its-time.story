# equal-routes: two steps in the other order (set_grade and update_assignment, Typed)
# Difference { cell: hw-loops/cy, old: Some(70 of 100, Typed 70, attempt 0, posted), new: None }
8179 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
7100 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
9657 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
8504 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
1907 +1h root advance {}
2833 +1h root advance {"leaderless_since_ms":1788267600340}
913 +49h root advance {}
6633 +24h root advance {}
456 +13h root advance {"leaderless_since_ms":1788555601070}
8099 +24h root advance {}
2673 +0h ines update_enrollment {"user":"cy","state":4,"reason":"in hospital"}
1382 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788665400000,"submission_types":[1,2],"published":true,"group":"homework","sections":["B"],"team_set":"pairs"}}
5008 +0h ines set_grade {"assignment":"hw-loops","user":"dee","score":700000}
