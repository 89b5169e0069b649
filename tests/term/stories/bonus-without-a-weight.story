# In a course with weights, a bonus group without a weight adds nothing.
2041 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
5394 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
4857 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
6487 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"homework"}}
934 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"group":"extra","team_set":"pairs"}}
8173 +0h ines update_assignment {"assignment":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"extra","team_set":"pairs"},"lower":true}
8973 +0h ines update_assignment_group {"group":"extra","settings":{"name":"extra","bonus":true}}
1302 +0h ines delete_team {"team_set":"pairs","team":"red"}
