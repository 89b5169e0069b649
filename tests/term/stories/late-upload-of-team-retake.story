# equal-routes: recalculating finds nothing to do (overtaken jobs, totals) [no score]
# Some(((eli, Total { current: None, last: None, letters: [, ], has_problem: false }, [2, 0]), (eli, Total { current: None, last: None, letters: [, ], has_problem: false }, [2, 1])))
4121 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"tokens","refuse_unpaid":true,"all_members_pay":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
9212 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
6752 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
7946 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
3239 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
6664 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
2812 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"retakes","points_for_submitting":true,"retake":{"allowance":"tokens","units":1},"team_set":"pairs"}}
2604 +0h ines create_assignment {"slug":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788352200000,"lock_at_ms":1788611400000,"submission_types":[1,2],"group":"retakes"}}
9869 +0h ines set_grade {"assignment":"hw-lists","user":"bob","score":300000}
3114 +0h ines draw_teams {"team_set":"pairs","size":2}
6628 +49h root advance {}
4177 ~49h root advance {}
3686 ~24h root advance {}
1490 +49h root advance {}
4715 +0h ines give_units {"user":"eli","allowance":"tokens","units":1,"reason":"in hospital"}
482 ~24h root advance {}
6316 ~24h root advance {}
601 ~49h root advance {"leaderless_since_ms":1789052400900}
4119 ~49h root advance {}
2071 +49h root advance {}
2015 ~0h eli pledge {"assignment":"redo-loops","files":[{"name":"work.txt","size":3,"digest":"æ(6\u0006\u000fÚ\u001f\"¥\u0013-5â\u0000\fê,\u0017V¨;\u0006í\u0012ê8l"}]}
880 ~0h eli put_chunk {"data":"286","digest":"æ(6\u0006\u000fÚ\u001f\"¥\u0013-5â\u0000\fê,\u0017V¨;\u0006í\u0012ê8l"}
555 ~13h root advance {}
1516 ~0h eli submit {"assignment":"redo-loops","text":"11"}
5811 ~0h ines decide_extension_request {"accept":true,"reason":"in hospital"}
