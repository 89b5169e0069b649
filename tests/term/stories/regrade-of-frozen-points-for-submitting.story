# consent: a higher score lowers nobody (regrade, own frozen Automatic) [score]
# (redo-lists/bob, 30 of 100, Automatic 100, attempt 1, posted, frozen, Difference { cell: redo-lists/bob, old: Some(30 of 100, Automatic 100, attempt 1, posted, frozen), new: Some(12 of 100, Typed 62, attempt 1, posted) })
5868 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"late-days","paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
6301 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
6035 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
2354 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
6667 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
4729 +0h ines create_assignment {"slug":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"group":"retakes","retake":{"allowance":"tokens","units":1}}}
7085 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"exams","team_set":"pairs"}}
7250 +24h root advance {"disks_full":false}
7728 +0h bob submit {"assignment":"final","text":"14"}
2656 +49h root advance {"disks_full":false}
9742 +0h ines update_assignment {"assignment":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1}},"lower":true}
9899 +24h root advance {"disks_full":false}
144 +13h root advance {"disks_full":false}
9301 +24h root advance {"leaderless_since_ms":1788667200780,"disks_full":true}
2893 +6h root advance {"disks_full":true}
9510 +49h root advance {"disks_full":false}
6150 +6h root advance {"disks_full":true}
9621 +0h bob submit {"assignment":"redo-lists","text":"3"}
5922 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"working_days":true,"allowance":"tokens","unit_seconds":172800,"paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"improved","formula":"sum(max(homework, retakes))"},{"name":"score","formula":"improved / 3"}]}}
4864 +0h ines update_assignment {"assignment":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"retakes","points_for_submitting":true,"retake":{"allowance":"tokens","units":1}},"lower":true}
9097 +0h ines update_assignment {"assignment":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1}}}
8759 +0h ines set_override {"assignment":"redo-lists","section":"A","settings":{"excused":true},"reason":"in hospital"}
3379 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":1000,"interval":2},"late_days":2,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"working_days":true,"allowance":"tokens","unit_seconds":172800,"paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"improved","formula":"sum(max(homework, retakes))"},{"name":"score","formula":"improved / 3"}]}}
