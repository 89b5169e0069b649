# secrecy: an unposted score (list_dates.dates)
# (bob, set_grade, Some((list_dates.dates, null became [{kind:1,at_ms:1788870600000,course_slug:cs101,course_title:cs101,time_zone:UTC,assignment_id:01M1EDEAGA0000000022000000,assignment_slug:exam-b,title:exam-b,points_possible:1000000}])))
6190 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
2901 +0h ines create_assignment {"slug":"exam-b","settings":{"title":"exam-b","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"exams","sections":["B"]}}
3720 +0h tom set_grade {"assignment":"exam-b","user":"bob","score":1100000}
