# equal-routes: two steps in the other order (set_grade and set_override, Typed)
# Difference { cell: challenge/dee, old: Some(70 of 100, Typed 70, attempt 1, posted, waived), new: None }
8625 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
7986 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
1598 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
1244 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"extra","team_set":"pairs"}}
7470 +24h root advance {}
5068 +49h root advance {}
1873 +24h root advance {}
1383 +24h root advance {}
9427 +0h cy submit {"assignment":"challenge","text":"0"}
2449 +49h root advance {}
1960 +0h ines set_team {"team_set":"pairs","team":"red","members":["cy","eli"]}
4248 +0h cy submit {"assignment":"challenge","text":"2"}
2249 +0h tom set_grade {"assignment":"challenge","user":"cy","score":700000,"attempt":1,"waive_late":true}
8047 +0h ines set_override {"assignment":"challenge","user":"cy","settings":{"due":{"at_ms":1789723800000}},"reason":"in hospital"}
