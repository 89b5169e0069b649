# preview: a change of rules, or a rerun of the tests (create_assignment, letters)
# cy: Some((D, F)) against None
1000 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}]},"allowances":[{"name":"tokens","units":2}]}}
7030 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
4537 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
7767 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
5613 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true}}
7709 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"exams","team_set":"pairs"}}
3620 +0h ines enroll {"user":"gus","type":1,"section":"B","invite":true}
6307 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":100000,"due_at_ms":1788957000000,"lock_at_ms":1789129800000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true}}
3420 +0h tom change_grades {"assignment":"final","csv":"student,score\ncy,47.5\nfay,47.5\ngus,47.5\n"}
3682 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1789428600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
