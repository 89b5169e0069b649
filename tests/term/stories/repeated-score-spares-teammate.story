# equal-routes: two steps in the other order (set_grade and update_assignment, Typed)
# Difference { cell: hw-trees/ada, old: Some(180 of 200, Typed 180, attempt 1, posted), new: Some(200 of 200, Typed 200, attempt 1, posted) }
4070 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
3149 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
3989 +0h ines set_team {"team_set":"pairs","team":"blue","members":["ada","eli"],"lower":true}
2092 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1789673400000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
7827 +0h eli submit {"assignment":"hw-trees","text":"3"}
6921 +0h ines give_feedback {"assignment":"hw-trees","students":[{"user":"eli","score":1800000}]}
5337 +0h ines set_grade {"assignment":"hw-trees","user":"eli","score":1800000}
7817 +0h ines update_assignment {"assignment":"hw-trees","settings":{"title":"hw-trees","points_possible":2000000,"due_at_ms":1789673400000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"late-days","max_units":2,"all_members_pay":true,"paid_is_on_time":true,"latest_counts":true},"team_set":"pairs"},"lower":true}
