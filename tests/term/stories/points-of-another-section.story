# secrecy: work that I don't have (list_my_grades.not_assigned.points_possible)
# (dee, update_assignment, Some((list_my_grades.not_assigned.points_possible, 1000000 became 1070000)))
56 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
2568 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
5348 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
1494 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
1749 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","sections":["A"],"team_set":"pairs"}}
3411 ~0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"tokens","max_units":2,"paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":1}],"columns":[{"name":"weighted","formula":"sum(homework * [0.2, 0.3, 0.5])"},{"name":"score","formula":"weighted"}]}}
1744 +6h root advance {}
800 ~0h ines update_assignment {"assignment":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"homework","sections":["A"],"team_set":"pairs"}}
