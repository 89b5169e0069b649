# repetition: restoring a rule restores the scores (update_assignment, Missing)
# Difference { cell: hw-lists/dee, old: Some(60 of 110, Missing 60, attempt 0, posted), new: Some(59.9999 of 110, Missing 59.9999, attempt 0, posted) }
2985 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
102 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"group":"homework"}}
533 +24h root advance {}
5541 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1100000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
7487 +0h ines change_grades {"assignment":"hw-lists","rule":{"missing":550000,"within_possible":true}}
7016 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1100000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","sections":["B"]},"lower":true}
1846 +0h ines change_grades {"assignment":"hw-lists","rule":{"add":50000}}
1046 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":500000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","sections":["B"]}}
