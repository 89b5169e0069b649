# round-trip: the gradebook (refused)
# Err(Refused(`hw-lists` is graded anonymously until its grades are posted; name the work by its number in the list, such as `anon~4821`))
7563 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
1163 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true}}
6499 ~0h ines set_override {"assignment":"hw-lists","user":"ada","settings":{"excused":true},"reason":"in hospital","lower":true}
2788 +0h robin lease_checks {"process":"runner","most":8}
