# bounds: an excuse keeps full marks full (no columns)
# (final, bob, Total { current: Some(9000), last: Some(9000), letters: [A, A], has_problem: false }, Total { current: Some(8500), last: Some(8500), letters: [B, B], has_problem: false })
6582 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"tokens","all_members_pay":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
1007 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
4478 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
8004 +0h ines create_assignment {"slug":"exam-a","settings":{"title":"exam-a","points_possible":1000000,"due_at_ms":1788611400000,"lock_at_ms":1788870600000,"submission_types":[4],"published":true,"group":"exams","sections":["A"]}}
8893 +0h ines create_assignment {"slug":"exam-b","settings":{"title":"exam-b","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[4],"published":true,"group":"exams","sections":["B"]}}
4998 +0h ines set_rubric {"assignment":"exam-b","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"docs","title":"docs","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}],"extra":true}]}
995 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"group":"exams","team_set":"pairs"}}
1230 +0h tom set_marks {"assignment":"exam-b","user":"bob","marks":[{"criterion":"works","points":150000},{"criterion":"style","points":150000},{"criterion":"docs","levels":["full"]}]}
6039 +0h ines update_assignment {"assignment":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"exams","team_set":"pairs"},"lower":true}
4720 +0h ines post_grades {"assignment":"exam-b","hide":true}
8024 +0h bob put_chunk {"data":"753","digest":"J[ÌØÔ\nâºbµdF\u0014Q\u000bkíÖÂx\u0017»ìf5õ0ùï#"}
