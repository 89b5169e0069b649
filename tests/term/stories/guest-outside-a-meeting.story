# secrecy: another section's students (list_attendance.rows.excused)
# (lia, set_override, Some((list_attendance.rows.excused, true became null)))
8857 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000,"drop_lowest":1}}
4493 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework"}}
292 +0h ines set_override {"assignment":"hw-loops","user":"eli","settings":{"excused":true},"reason":"in hospital"}
8991 +0h ines mark_attendance {"assignment":"hw-loops","users":["eli"],"presence":1,"section":"A"}
6879 +0h ines set_override {"assignment":"hw-loops","user":"eli","settings":{},"reason":"in hospital"}
