# A rubric's scores and its adjustment add up to the raw score.
8436 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
1719 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
8832 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
369 +0h ines set_rubric {"assignment":"hw-trees","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}]}
8451 ~0h ines set_marks {"assignment":"hw-trees","user":"ada","marks":[{"criterion":"works","levels":["part"]}],"overall":{"waive_late":true}}
82 ~0h ines change_grades {"assignment":"hw-trees","rule":{"add":50000}}
2987 +0h dee submit {"assignment":"hw-trees","text":"0"}
