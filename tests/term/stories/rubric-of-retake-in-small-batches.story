# repetition: the size of batches changes nothing (set_rubric, Rubric)
# Difference { cell: hw-loops/bob, old: Some(50 of 50, Rubric 50, attempt 0, posted), new: Some(65 of 50, Rubric 65, attempt 0, posted, frozen) }
3164 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"tokens","refuse_unpaid":true},"allowances":[{"name":"tokens","units":2}]}}
7927 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000,"drop_lowest":1}}
9733 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
7232 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
7086 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
107 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
7313 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
5212 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"group":"homework","team_set":"pairs"}}
418 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"published":true,"group":"exams"}}
6985 +24h root advance {}
9488 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"published":true,"group":"homework","retake":{"allowance":"tokens","units":1},"team_set":"pairs"}}
4107 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer"}
6227 +0h ines update_assignment {"assignment":"hw-trees","settings":{"title":"hw-trees","points_possible":500000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
5258 +0h tom set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"works","levels":["full"]},{"criterion":"style","points":150000}]}
5161 +0h tom submit_for_student {"assignment":"hw-trees","user":"ada","text":"16","reason":"in hospital"}
9468 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"tokens","unit_seconds":172800,"max_units":2,"all_members_pay":true,"paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"days_off":{"weekend":[7]},"columns":[{"name":"passed","formula":"count(max(homework, min(retakes, 70)) >= 70)"}],"results":[{"label":"A","condition":"passed >= 2 and percent(final) >= 80"},{"label":"B","condition":"passed >= 1"},{"label":"F"}]}}
1965 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}],"reason":"fairer"}
