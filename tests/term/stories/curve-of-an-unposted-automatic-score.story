# equal-routes: recalculating finds nothing to do (change_grades, frozen Typed)
# Difference { cell: exam-a/bob, old: Some(80 of 100, Typed 100, attempt 1, frozen), new: Some(70 of 100, Typed 100, attempt 1) }
7597 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}]},"allowances":[{"name":"tokens","units":2}]}}
6101 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
4599 +0h ines create_assignment {"slug":"exam-a","settings":{"title":"exam-a","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"exams","points_for_submitting":true,"sections":["A"],"anonymous_grading":true}}
2354 +24h root advance {}
5097 +24h root advance {}
5506 +6h root advance {}
5734 +0h bob submit {"assignment":"exam-a","text":"9"}
5260 +0h ines change_grades {"assignment":"exam-a","rule":{"at_least":800000,"within_possible":true}}
