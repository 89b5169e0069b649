# equal-routes: recalculating finds nothing to do (set_grade, totals)
# Some(((ada, Total { current: Some(9000), last: Some(4500), letters: [, F], has_problem: false }, [2, 2]), (ada, Total { current: Some(9000), last: Some(4500), letters: [, F], has_problem: false }, [1, 2])))
9385 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
4888 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
7653 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
7545 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
2986 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
6108 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[4],"group":"exams"}}
1370 +13h root advance {}
88 ~0h ines set_team {"team_set":"pairs","team":"blue","members":["ada","cy","dee","fay"]}
7870 +49h root advance {}
848 +13h root advance {}
1458 +0h ines submit_for_student {"assignment":"hw-trees","user":"dee","text":"9","submitted_at_ms":1788447600220,"reason":"in hospital"}
3882 +13h root advance {}
2214 ~13h root advance {}
8773 ~24h root advance {}
1026 ~0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"late-days","latest_counts":true},"allowances":[{"name":"tokens","units":2}],"results":[{"label":"F","condition":"percent(final) < 40"},{"label":"{letter}"}],"show_points":true}}
1202 +13h root advance {}
1309 +13h root advance {}
3116 +24h root advance {}
4431 ~0h ada submit {"assignment":"hw-loops","text":"12"}
8500 +0h cy submit {"assignment":"hw-trees","text":"14"}
2516 ~0h lia set_grade {"assignment":"hw-trees","user":"cy","score":900000,"waive_late":true}
