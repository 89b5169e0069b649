# equal-routes: recalculating finds nothing to do (update_grading_policy, not marked as frozen) [no score]
# Some(Difference { cell: hw-trees/bob, old: Some(100 of 100, Attendance 100, attempt 1, posted), new: Some(100 of 100, Attendance 100, attempt 1, posted, frozen) })
874 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
7339 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
7523 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
3215 +0h ines give_units {"user":"bob","allowance":"late-days","units":2}
6280 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
2125 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788611400000,"lock_at_ms":1788870600000,"submission_types":[1,2],"group":"homework","points_for_submitting":true,"team_set":"pairs"}}
7300 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework"}}
151 +49h root advance {}
6613 +1h root advance {}
8201 +49h root advance {}
2081 +49h root advance {}
1462 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788611400000,"lock_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"team_set":"pairs"}}
2886 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"late-days","paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}],"results":[{"label":"A","condition":"min(homework) >= 80 and sum(exams) >= 90"},{"label":"C","condition":"mean(homework) >= 40"},{"label":"F"}]},"lower":true}
9135 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer","lower":true}
4503 +0h bob submit {"assignment":"hw-loops","text":"4"}
9041 +0h bob submit {"assignment":"hw-trees","text":"8"}
5106 +24h root advance {}
7146 +0h ines submit_for_student {"assignment":"hw-loops","user":"bob","text":"17","submitted_at_ms":1788879600650,"reason":"in hospital"}
9304 +0h tom mark_attendance {"assignment":"hw-trees","users":["bob"],"presence":1}
8660 +0h ines update_assignment {"assignment":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788784200000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"late-days","latest_counts":true}}}
5928 +0h tom set_marks {"assignment":"hw-loops","user":"bob","marks":[{"criterion":"works","points":400000},{"criterion":"style","levels":["part"]},{"criterion":"docs","points":400000}]}
1321 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}],"reason":"fairer"}
3450 +0h ines submit_for_student {"assignment":"hw-lists","user":"bob","text":"4","submitted_at_ms":1788796800770,"reason":"in hospital"}
8871 +0h bob submit {"assignment":"hw-trees","text":"1"}
5185 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{},"allowances":[{"name":"tokens","units":2}],"results":[{"label":"12","condition":"total >= 90"},{"label":"7","condition":"total >= 50"},{"label":"-3"}]}}
8607 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"working_days":true,"allowance":"late-days","paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"results":[{"label":"12","condition":"total >= 90"},{"label":"7","condition":"total >= 50"},{"label":"-3"}]}}
