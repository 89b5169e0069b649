# Both of Ada's scores would fall. Once the homework is frozen it needs no late days, which lifts her challenge to 40.
5302 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
774 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
4247 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
6916 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
5472 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
4629 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"extra","team_set":"pairs"}}
1193 +24h root advance {}
3482 +0h ada submit {"assignment":"hw-loops","text":"16"}
7141 +6h root advance {}
8652 +0h ines submit_for_student {"assignment":"challenge","user":"bob","text":"0","reason":"in hospital"}
9730 +0h ines set_grade {"assignment":"challenge","user":"bob","score":400000}
4328 +0h bob submit {"assignment":"hw-loops","text":"2"}
9347 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":100000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
9171 +0h tom give_feedback {"assignment":"hw-loops","students":[{"user":"ada","score":80000}]}
1124 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer"}
2408 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"late-days","max_units":2,"refuse_unpaid":true},"allowances":[{"name":"tokens","units":2}],"days_off":{"weekend":[7]}},"lower":true}
1841 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}]},"allowances":[{"name":"tokens","units":2}],"days_off":{"weekend":[7]}}}
6991 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days"},"allowances":[{"name":"tokens","units":2}],"days_off":{"weekend":[7]}}}
