# absence: moving after a deadline (update_enrollment, None)
# (challenge/dee, [None, None]): (None, true) against (None, false)
5729 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
1048 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"extra"}}
6551 +24h root advance {}
9478 +0h ines set_override {"assignment":"challenge","section":"B","settings":{"due":{},"excused":true},"reason":"in hospital"}
2552 +0h ines set_override {"assignment":"challenge","user":"dee","settings":{"due":{"at_ms":1788345000000}},"reason":"in hospital"}
1847 +0h dee submit {"assignment":"hw-loops","text":"3"}
