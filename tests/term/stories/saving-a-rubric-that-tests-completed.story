# round-trip: settings (set_rubric, totals)
# Some(((dee, Total { current: Some(5556), last: Some(5556), letters: [C, C], has_problem: false }, [1, 1]), (dee, Total { current: Some(5556), last: Some(5556), letters: [C, C], has_problem: false }, [1, 2])))
3343 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"tokens","all_members_pay":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
2715 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
6969 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
9278 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"lock_at_ms":1788697800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
6424 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}]}]}
352 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"\u000b©\u0013Äv¹\u001ehÖú5`¡Î\u0005RñM\u0010\u0004AÛ\u0013©ò.p"},{"name":"public/tests.zip","size":3,"digest":"\u000b©\u0013Äv¹\u001ehÖú5`¡Î\u0005RñM\u0010\u0004AÛ\u0013©ò.p"}],"directory":true}
7846 +0h ines put_chunk {"data":"665","digest":"\u000b©\u0013Äv¹\u001ehÖú5`¡Î\u0005RñM\u0010\u0004AÛ\u0013©ò.p"}
8963 +0h ines put_chunk {"file_index":1,"data":"665","digest":"\u000b©\u0013Äv¹\u001ehÖú5`¡Î\u0005RñM\u0010\u0004AÛ\u0013©ò.p"}
2576 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]}]},"total":200000}
5331 +1h root advance {}
3373 ~0h tom set_marks {"assignment":"hw-loops","user":"dee","marks":[{"criterion":"works","levels":["full"]}]}
9179 ~0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":400000,"scoring":3,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer","lower":true}
2216 ~0h ines set_team {"team_set":"pairs","team":"red","members":["ada","dee","fay"]}
8573 ~24h root advance {}
8702 ~24h root advance {}
4316 +0h ada submit {"assignment":"hw-loops","text":"15"}
3585 ~0h ines set_marks {"assignment":"hw-loops","user":"dee","marks":[{"criterion":"style","levels":["full"]}],"overall":{"adjustment":50000,"waive_late":true}}
3311 +0h robin lease_checks {"process":"runner","most":8}
8778 ~0h robin report_check {"report":{"score":70000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
