# A curve that a typed score has replaced stays replaced under a later one.
4516 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
1647 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
5500 ~0h ines change_grades {"assignment":"hw-lists","csv":"student,score\nbob,95\nfay,95\n"}
7683 ~0h ines change_grades {"assignment":"hw-lists","rule":{"add":50000}}
6367 +0h ines set_grade {"assignment":"hw-lists","user":"fay","score":900000,"waive_late":true}
8861 ~0h ines change_grades {"assignment":"hw-lists","rule":{"add":50000,"users":["fay"],"within_possible":true}}
