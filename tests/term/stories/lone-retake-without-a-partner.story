# neutral-change: publishing ungraded work changes no sum (passed)
# (redo-lists, fay): {passed: Some(20000)} against {passed: Some(10000)}
582 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"allowance":"late-days","paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
3027 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
7059 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
3295 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
4924 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
4747 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
5395 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
5479 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1},"team_set":"pairs"}}
5118 +0h ines create_assignment {"slug":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"group":"retakes","retake":{"allowance":"tokens","units":1},"team_set":"pairs"}}
7477 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"exams","team_set":"pairs"}}
6229 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"allowance":"late-days","paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"passed","formula":"count(max(homework, min(retakes, 70)) >= 70)"}],"results":[{"label":"A","condition":"passed >= 2 and percent(final) >= 80"},{"label":"B","condition":"passed >= 1"},{"label":"F"}]},"lower":true}
9578 +0h ines give_units {"user":"fay","allowance":"tokens","units":2,"reason":"in hospital"}
