# repetition: restoring a rule restores the scores (set_override, Tests)
# Difference { cell: hw-lists/dee, old: Some(20 of 100, Tests 20, attempt 1, posted), new: None }
4530 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000,"drop_lowest":1}}
2225 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
6774 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
5645 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"Á«Ø\"d¦è#x¬,\u001bJ£RYT\u0019\u0018\nÇÍî_¬"},{"name":"public/tests.zip","size":3,"digest":"Á«Ø\"d¦è#x¬,\u001bJ£RYT\u0019\u0018\nÇÍî_¬"}],"directory":true}
7463 +0h ines put_chunk {"data":"557","digest":"Á«Ø\"d¦è#x¬,\u001bJ£RYT\u0019\u0018\nÇÍî_¬"}
2645 +0h ines put_chunk {"file_index":1,"data":"557","digest":"Á«Ø\"d¦è#x¬,\u001bJ£RYT\u0019\u0018\nÇÍî_¬"}
7172 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":1},"total":200000}
5782 +0h dee submit {"assignment":"hw-lists","text":"14"}
3171 +0h robin lease_checks {"process":"runner","most":8}
9334 +0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
7915 +24h root advance {}
6551 +0h ines set_checker {"assignment":"hw-lists","settings":{"scores":2},"total":250000}
8711 +0h ines set_team {"team_set":"pairs","team":"blue","members":["ada","cy","dee","fay"],"lower":true}
6997 +0h fay submit {"assignment":"hw-lists","text":"11"}
3013 +0h robin lease_checks {"process":"runner","most":8}
3142 +0h robin report_check {"report":{"score":110000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
6359 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":2500,"interval":2},"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"show_points":true},"lower":true}
8741 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":100,"interval":1,"floor":5000},"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}]},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
951 +0h ines set_override {"assignment":"hw-lists","section":"A","settings":{"due":{}},"reason":"in hospital"}
