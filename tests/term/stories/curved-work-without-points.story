# repetition: restoring a rule restores the scores (update_assignment, Typed) [score]
# Difference { cell: final/bob, old: Some(28.6591 of 50, Typed 28.6591, attempt 0, posted, waived), new: Some(29.75 of 50, Typed 29.75, attempt 0, posted, waived) }
5556 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
9081 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[4],"group":"exams"}}
4561 +0h ines update_assignment {"assignment":"final","settings":{"title":"final","points_possible":1100000,"due_at_ms":1788265800000,"submission_types":[4],"published":true,"group":"exams"},"lower":true}
5496 +0h ines set_grade {"assignment":"final","user":"bob","score":610500,"waive_late":true}
1033 +0h ines change_grades {"assignment":"final","rule":{"add":20000,"skip_zeros":true}}
7545 +0h ines update_assignment {"assignment":"final","settings":{"title":"final","points_possible":500000,"due_at_ms":1788280200000,"submission_types":[4],"published":true,"group":"exams"}}
4975 +0h ines change_grades {"assignment":"final","rule":{"scale_from":1100000}}
8763 +0h ines update_assignment {"assignment":"final","settings":{"title":"final","due_at_ms":1788280200000,"submission_types":[4],"published":true,"group":"exams"},"lower":true}
