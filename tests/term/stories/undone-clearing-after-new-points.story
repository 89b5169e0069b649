# repetition: undo restores after other changes (update_assignment, Typed) [score]
# Difference { cell: exam-a/ada, old: Some(110 of 0, Typed 110, attempt 0, posted), new: None }
5618 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
6416 +0h ines create_assignment {"slug":"exam-a","settings":{"title":"exam-a","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[4],"published":true,"group":"exams","sections":["A"]}}
3604 +0h lia set_grade {"assignment":"exam-a","user":"ada","score":1100000}
6802 +0h ines change_grades {"assignment":"exam-a","clear":{"users":["ada"]}}
4516 +0h ines update_assignment {"assignment":"exam-a","settings":{"title":"exam-a","due_at_ms":1788265800000,"submission_types":[4],"published":true,"group":"exams","sections":["A"]}}
