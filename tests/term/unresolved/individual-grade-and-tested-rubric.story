# equal-routes: an individual grade and back (entered) [warned: unequal_teams]
# (hw-lists/eli, cy): Some(600000) against Some(400000)
115 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000,"drop_lowest":1}}
6754 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
1701 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
8196 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"«Ïçnj¹3ÀgVg5¯æ\tP±:ó¿B\u0007í®àÙù\u0012Ä"},{"name":"public/tests.zip","size":3,"digest":"«Ïçnj¹3ÀgVg5¯æ\tP±:ó¿B\u0007í®àÙù\u0012Ä"}],"directory":true}
8204 +24h root advance {}
3611 ~6h root advance {}
2258 ~0h ines rerun_checks {"assignment":"hw-lists","action":2,"reason":"fixed"}
3932 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}]},"allowances":[{"name":"tokens","units":2}],"days_off":{"weekend":[7]}},"lower":true}
8290 +0h ada submit {"assignment":"hw-lists","text":"11"}
7362 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}]},"allowances":[{"name":"tokens","units":2}],"days_off":{"weekend":[7]}}}
6749 ~0h ada choose_attempt {"assignment":"hw-lists"}
5840 +0h robin lease_checks {"process":"runner","most":8}
2499 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer"}
1345 ~0h ines draw_teams {"team_set":"pairs","size":2}
9977 +6h root advance {}
8479 ~49h root advance {}
5515 +0h ines begin_upload {"files":[{"name":"notes.txt","size":3,"digest":"wå³¤mÓp~ñ´ÓGmZ\u0000Â\u0000½¦hÝ¢#D>_"}]}
7174 +0h ines put_chunk {"data":"881","digest":"wå³¤mÓp~ñ´ÓGmZ\u0000Â\u0000½¦hÝ¢#D>_"}
9454 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]},{"criterion":"style","tests":["secret"]}]},"total":200000}
7196 ~0h ines rerun_checks {"assignment":"hw-lists","action":1,"reason":"fixed"}
7940 ~0h eli submit {"assignment":"hw-lists","text":"0"}
741 +6h root advance {}
9681 +1h root advance {}
4682 ~0h ines submit_for_student {"assignment":"hw-lists","user":"bob","text":"5","submitted_at_ms":1788591601200,"reason":"in hospital"}
4330 ~0h robin lease_checks {"process":"runner","most":8}
5385 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
3773 ~0h robin report_check {"report":{"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
5968 +0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
2560 +0h eli submit {"assignment":"hw-lists","text":"9"}
5446 +0h ines set_grade {"assignment":"hw-lists","user":"eli","score":700000,"waive_late":true}
677 +0h robin lease_checks {"process":"runner","most":8}
7873 ~0h robin report_check {"report":{"score":110000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
4726 ~0h ines set_checker {"assignment":"hw-lists","settings":{"scores":3,"criteria":[{"criterion":"works","tests":["open"]}],"best_counts":true},"total":200000}
1249 +49h root advance {"leaderless_since_ms":1788681601600}
7657 +0h tom set_marks {"assignment":"hw-lists","user":"eli","marks":[{"criterion":"works","levels":["part"]},{"criterion":"style","levels":["part"]}]}
