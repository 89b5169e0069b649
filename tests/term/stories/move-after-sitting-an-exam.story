# A student who has sat an exam keeps it after moving into an excused section.
9683 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":4000}}
4786 +0h ines create_assignment {"slug":"timed","settings":{"title":"timed","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1788870600000,"submission_types":[2],"post_manually":true,"published":true,"group":"exams","time_limit_seconds":1200}}
9869 +0h dee start_quiz_attempt {"assignment":"timed","timed_assignment":true}
8594 +24h root advance {}
5594 +0h ines set_grade {"assignment":"timed","user":"dee","score":1000000}
8604 +0h ines set_override {"assignment":"timed","section":"A","settings":{"excused":true},"reason":"in hospital"}
