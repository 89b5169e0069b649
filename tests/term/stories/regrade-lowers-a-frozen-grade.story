# consent: a higher score lowers nobody (regrade, own frozen Typed)
# (hw-trees/bob, 53.5 of 100, Typed 55.5, attempt 1, posted, frozen, Difference { cell: hw-trees/bob, old: Some(53.5 of 100, Typed 55.5, attempt 1, posted, frozen), new: Some(52.5 of 100, Typed 54.5, attempt 1, posted, frozen) })
8428 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000,"drop_lowest":1}}
270 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
8119 +0h ines give_units {"user":"bob","allowance":"late-days","units":2}
9461 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
7671 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[4],"published":true,"group":"exams"}}
3931 +24h root advance {}
1594 +49h root advance {}
6865 ~49h root advance {}
3640 ~0h bob submit {"assignment":"hw-trees","text":"6"}
260 ~0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":100,"interval":1,"floor":5000},"late_days":3,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"allowance":"late-days","refuse_unpaid":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"results":[{"label":"fail","condition":"percent(final) < 40"},{"label":"pass"}]}}
4580 ~0h ines set_grade {"assignment":"hw-trees","user":"bob","score":555000}
3287 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":100,"interval":1,"floor":5000},"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"allowance":"late-days","refuse_unpaid":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"days_off":{"weekend":[2]},"columns":[{"name":"score","formula":"if(excused(final), mean(homework), 0.5 * mean(homework) + 0.5 * final)"}]}}
1131 ~0h ines update_assignment {"assignment":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework"},"lower":true}
7235 +0h ines decide_extension_request {"accept":true,"reason":"in hospital"}
