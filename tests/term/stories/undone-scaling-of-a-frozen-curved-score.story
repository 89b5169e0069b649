# repetition: undo restores (change_grades, frozen Typed) [score]
# Difference { cell: hw-loops/ada, old: Some(98.5 of 100, Typed 98.5, attempt 0, posted, frozen, waived), new: Some(97 of 100, Typed 97, attempt 0, posted, waived) }
9430 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
3946 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"homework"}}
3267 +0h ines change_grades {"assignment":"hw-loops","rule":{"add":-30000,"users":["ada"],"within_possible":true}}
3319 +0h tom set_grade {"assignment":"hw-loops","user":"ada","score":1000000,"waive_late":true,"keep_curve":true}
3974 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":500000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true},"lower":true}
3190 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true}}
4489 +0h ines change_grades {"assignment":"hw-loops","rule":{"scale_from":500000}}
