# origin: a new score survives what happens automatically (attendance Attendance, then check_in) [score]
# (hw-loops/eli, 110 of 100, Attendance 110, attempt 0, posted, Some(110 of 100, Attendance 110, attempt 1, posted))
4240 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
5202 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"lock_at_ms":1788697800000,"submission_types":[1,2],"published":true,"group":"homework"}}
1305 +0h ines change_grades {"assignment":"hw-loops","rule":{"at_least":1100000,"except_users":["dee"],"again":true}}
588 +0h ines mark_attendance {"assignment":"hw-loops","users":["eli"],"presence":2,"score":700000}
