# repetition: restoring a rule restores the scores (update_assignment, Typed) [score]
# Difference { cell: hw-loops/bob, old: Some(30 of 0, Typed 30, attempt 0, posted), new: Some(35 of 0, Typed 35, attempt 0, posted) }
768 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
5545 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
3671 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
7961 +0h ines change_grades {"assignment":"hw-loops","rule":{"add":50000,"within_possible":true,"skip_zeros":true}}
429 +0h tom set_grade {"assignment":"hw-loops","user":"bob","score":300000,"keep_curve":true}
860 +0h ines change_grades {"undo":"0"}
9897 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"},"lower":true}
4811 +0h ines change_grades {"undo":"0"}
4651 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
