# Points for submitting get their curve again when they return.
8543 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
3183 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","points_for_submitting":true}}
4088 +0h ada submit {"assignment":"hw-lists","text":"1"}
6365 ~0h ines change_grades {"assignment":"hw-lists","rule":{"add":50000}}
5275 ~0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework"}}
