# Ada joins Cy when she is overdue. If she kept his extension, it would forgive her earlier work with Bob.
4156 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
1157 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
6712 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
4423 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"extra","team_set":"pairs"}}
4288 +49h root advance {}
6565 +24h root advance {}
4179 +24h root advance {}
9558 +24h root advance {}
7571 +24h root advance {}
5448 +24h root advance {}
9288 +0h ada submit {"assignment":"challenge","text":"7"}
8638 +0h ines set_team {"team_set":"pairs","team":"green","members":["ada","cy","eli"]}
5518 +0h ada submit {"assignment":"challenge","text":"13"}
5790 +0h gus submit {"assignment":"survey","text":"15"}
