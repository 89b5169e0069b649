# consent: a posted score falls only on purpose (update_assignment, frozen Automatic) [score]
# Difference { cell: hw-trees/ada, old: Some(97 of 100, Automatic 97, attempt 1, posted, frozen), new: Some(47 of 50, Automatic 47, attempt 1, posted, frozen) }
9928 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
6978 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
3869 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"team_set":"pairs"}}
8478 ~0h ines change_grades {"assignment":"hw-trees","rule":{"add":-30000,"section":"A"}}
443 +0h ada pledge {"assignment":"hw-trees","files":[{"name":"work.txt","size":1,"digest":">rAçó¯ ¢Ðß>l7ä'ÿä®ïVjV[Èòþ="}],"content":{"files":["2"]}}
5694 ~0h ines update_assignment {"assignment":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}]},"prerequisite":"total < 60","team_set":"pairs"}}
6919 ~0h ines update_assignment {"assignment":"hw-trees","settings":{"title":"hw-trees","points_possible":500000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}]},"prerequisite":"total < 60","team_set":"pairs"}}
