# repetition: the size of batches changes nothing (set_rubric with a pause, frozen Rubric)
# Difference { cell: exam-a/fay, old: Some(76 of 100, Rubric 90, attempt 2, posted, frozen), new: Some(80 of 100, Rubric 90, attempt 2, posted, frozen) }
857 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000,"drop_lowest":1}}
6198 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
8067 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
1106 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
2320 +24h root advance {}
1523 +24h root advance {}
5055 +0h ines create_assignment {"slug":"exam-a","settings":{"title":"exam-a","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"exams","sections":["A"],"team_set":"pairs"}}
8364 +0h ines set_team {"team_set":"pairs","team":"green","members":["ada","dee","fay"]}
15 +24h root advance {}
6931 +0h ada submit {"assignment":"exam-a","text":"18"}
9227 ~1h root advance {}
4261 +0h ada submit {"assignment":"hw-lists","text":"15"}
9736 ~0h ines set_rubric {"assignment":"exam-a","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer"}
9451 ~0h ada submit {"assignment":"exam-a","text":"3"}
636 ~0h ines set_marks {"assignment":"exam-a","user":"dee","marks":[{"criterion":"works","levels":["full"]},{"criterion":"style","levels":["full"]},{"criterion":"docs","levels":["full"]}]}
3537 ~0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":2500,"interval":2},"late_days":2,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"late-days","all_members_pay":true,"paid_is_on_time":true},"allowances":[{"name":"tokens","units":1}],"days_off":{"weekend":[2]},"show_points":true},"lower":true}
5551 +0h ines decide_extension_request {"accept":true,"reason":"in hospital"}
4031 ~0h ines set_rubric {"assignment":"exam-a","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}],"reason":"fairer"}
