# Typing the raw 0 again keeps its curve, so that is no way to take the extra credit away.
8667 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
2283 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
2677 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework"}}
6409 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"extra"}}
4548 +0h ines change_grades {"assignment":"challenge","csv":"student,score\nbob,0\ncy,0\nfay,0\n"}
160 +0h ines change_grades {"assignment":"challenge","rule":{"at_least":1000000}}
1090 +0h ines change_grades {"undo":"0"}
4682 +0h ines change_grades {"undo":"0"}
9203 +0h tom post_grades {"assignment":"challenge","hide":true}
