# bounds: an excuse keeps full marks full (passed) [score]
# (hw-loops, cy, Total { current: Some(10000), last: Some(7500), letters: [A, A], has_problem: false, is_unpaired: false }, Total { current: Some(10000), last: Some(6667), letters: [B, B], has_problem: false, is_unpaired: false })
7128 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":4,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days"},"allowances":[{"name":"tokens","units":2}]}}
3388 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
3951 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
3314 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
3890 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
6227 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788611400000,"lock_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework"}}
2702 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","sections":["B"],"team_set":"pairs"}}
9132 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
1144 +0h ines create_assignment {"slug":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1}}}
3600 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"group":"exams","team_set":"pairs"}}
4233 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":4,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days"},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"passed","formula":"count(max(homework, min(retakes, 70)) >= 70)"}],"results":[{"label":"A","condition":"passed >= 2 and percent(final) >= 80"},{"label":"B","condition":"passed >= 1"},{"label":"F"}]}}
7332 +0h ines update_assignment {"assignment":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788881400000,"lock_at_ms":1789140600000,"submission_types":[1,2],"published":true,"group":"exams","team_set":"pairs"}}
2624 +0h tom set_grade {"assignment":"hw-loops","user":"cy","score":1000000}
