# An undo brings a cleared score back over an automatic score that arrived in between.
7756 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
227 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788571800000,"submission_types":[1,2],"published":true,"group":"homework"}}
6369 +0h lia set_grade {"assignment":"hw-trees","user":"bob","score":800000}
1882 ~0h bob submit {"assignment":"hw-trees","text":"17"}
2535 ~0h ines change_grades {"assignment":"hw-trees","clear":{"users":["bob"]}}
4422 +0h ines update_assignment {"assignment":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788571800000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true},"lower":true}
9762 ~1h root advance {}
