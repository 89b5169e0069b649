# preview: a bulk change or an import (undo, listed score) [score]
# (hw-lists/cy, Some(610000), Some(63.5 of 50, Typed 63.5, attempt 0, posted, waived))
5954 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
195 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"published":true,"group":"homework"}}
7908 +0h ines change_grades {"assignment":"hw-lists","csv":"student,score\ncy,100\n"}
4172 +0h ines change_grades {"assignment":"hw-lists","rule":{"add":50000,"users":["cy"],"again":true}}
990 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":500000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"published":true,"group":"homework"},"lower":true}
6430 +0h ines change_grades {"assignment":"hw-lists","rule":{"scale_from":1000000}}
1803 +0h ines change_grades {"assignment":"hw-lists","clear":{"users":["cy"]}}
2764 +0h ines set_grade {"assignment":"hw-lists","user":"cy","score":585000,"waive_late":true,"keep_curve":true}
7424 +0h ines change_grades {"undo":"1"}
