# origin: a new score survives what happens automatically (curve Attendance, then check_in)
# (survey/fay, 5 of 100, Attendance 5, attempt 0, posted, Some(100 of 100, Attendance 100, attempt 1, posted))
631 +0h ines create_assignment {"slug":"survey","settings":{"title":"survey","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"published":true}}
6087 +0h tom close_room_code {"assignment":"survey","section":"B","mark_absent":true}
1800 +0h ines change_grades {"assignment":"survey","rule":{"add":50000,"within_possible":true}}
