# neutral-change: publishing ungraded work changes no sum (passed)
# (redo-lists, dee): [(passed, Some(10000))] against [(passed, Some(20000))]
4537 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":3,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"working_days":true,"allowance":"late-days","all_members_pay":true},"allowances":[{"name":"tokens","units":2}]}}
8234 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
9233 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":4000}}
5873 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
7949 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
6026 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"group":"homework"}}
4508 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
7810 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1}}}
3257 +0h ines create_assignment {"slug":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"group":"retakes","team_set":"pairs"}}
8060 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"exams"}}
9644 ~24h root advance {}
1036 +0h tom give_feedback {"assignment":"hw-trees","students":[{"user":"dee","score":1000000}]}
8028 ~49h root advance {}
2287 ~13h root advance {}
162 +13h root advance {}
9813 ~0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":4,"late_rule":{"working_days":true,"allowance":"late-days","all_members_pay":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"passed","formula":"count(max(homework, min(retakes, 70)) >= 70)"}],"results":[{"label":"A","condition":"passed >= 2 and percent(final) >= 80"},{"label":"B","condition":"passed >= 1"},{"label":"F"}]}}
8935 ~0h ines choose_attempt {"assignment":"final","user":"fay","reason":"wrong file"}
