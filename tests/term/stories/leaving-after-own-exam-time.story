# Ada's own time ended before she left, so the score for missing work reaches her too.
7103 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":2000}}
8019 +0h ines create_assignment {"slug":"timed","settings":{"title":"timed","points_possible":1000000,"due_at_ms":1788438600000,"lock_at_ms":1788438600000,"submission_types":[2],"post_manually":true,"published":true,"group":"exams","time_limit_seconds":4800}}
2537 +0h ada start_quiz_attempt {"assignment":"timed","timed_assignment":true}
4570 +13h root advance {}
3052 +0h ines change_grades {"assignment":"timed","rule":{"missing":175000}}
