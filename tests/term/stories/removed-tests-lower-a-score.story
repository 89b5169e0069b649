# consent: a posted score falls only on purpose (submit, Tests)
# Difference { cell: hw-trees/fay, old: Some(70 of 100, Tests 70, attempt 1, posted), new: Some(20 of 100, Tests 20, attempt 2, posted) }
6900 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":4,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"allowance":"late-days","refuse_unpaid":true},"allowances":[{"name":"tokens","units":2}]}}
8997 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
6435 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
7934 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
5649 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
960 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"\u0016\u0016\u0013«\u001d\u001bÜ\u001e¸®çÿ\u001c®Z7\u0014BìX°(0\u0002g¢qy)"},{"name":"public/tests.zip","size":3,"digest":"\u0016\u0016\u0013«\u001d\u001bÜ\u001e¸®çÿ\u001c®Z7\u0014BìX°(0\u0002g¢qy)"}],"directory":true}
5632 +0h ines put_chunk {"data":"309","digest":"\u0016\u0016\u0013«\u001d\u001bÜ\u001e¸®çÿ\u001c®Z7\u0014BìX°(0\u0002g¢qy)"}
7451 +0h ines put_chunk {"file_index":1,"data":"309","digest":"\u0016\u0016\u0013«\u001d\u001bÜ\u001e¸®çÿ\u001c®Z7\u0014BìX°(0\u0002g¢qy)"}
5076 +0h ines set_checker {"assignment":"hw-trees","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
4627 ~24h root advance {"leaderless_since_ms":1788310800800}
7742 +1h root advance {}
2664 ~0h bob submit {"assignment":"hw-trees","text":"18"}
2772 +0h robin lease_checks {"process":"runner","most":8}
2809 ~0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
527 +0h fay submit {"assignment":"hw-trees","text":"13"}
5113 +0h fay submit {"assignment":"hw-trees","text":"18"}
9934 +0h robin lease_checks {"process":"runner","most":8}
2059 +0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
6396 ~0h ines set_team {"team_set":"pairs","team":"red","members":["ada","cy","dee","eli","fay"],"lower":true}
7025 +0h ines set_checker {"assignment":"hw-trees"}
283 ~0h eli submit {"assignment":"hw-loops","text":"14"}
