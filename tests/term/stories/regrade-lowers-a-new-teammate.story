# consent: a higher score lowers nobody (regrade, other Typed)
# (final/dee, 100 of 100, Automatic 100, attempt 1, posted, Difference { cell: final/bob, old: Some(110 of 100, Typed 110, attempt 0, posted), new: Some(101 of 100, Typed 101, attempt 1, posted) })
5513 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":4000}}
41 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
6740 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"exams","team_set":"pairs"}}
6588 +0h lia set_grade {"assignment":"final","user":"bob","score":1100000}
4585 ~0h ines update_assignment {"assignment":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"exams","points_for_submitting":true,"team_set":"pairs"},"lower":true}
3709 +0h ines set_team {"team_set":"pairs","team":"blue","members":["bob","dee"],"lower":true}
7761 ~0h bob submit {"assignment":"final","text":"10"}
435 ~0h ines choose_attempt {"assignment":"hw-loops","attempt":2,"user":"ada","reason":"wrong file"}
