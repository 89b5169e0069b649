# A rule's score for missing work has no share while the work is worth nothing.
5518 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
4375 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
600 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true,"team_set":"pairs"}}
1278 +24h root advance {}
1945 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true,"team_set":"pairs"}}
7528 +0h ines change_grades {"assignment":"hw-loops","rule":{"missing":4750}}
7367 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","prerequisite":"count(homework >= 50) >= 1","anonymous_grading":true,"team_set":"pairs"}}
