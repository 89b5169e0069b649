# secrecy: an unposted score (list_assignments.assignments.mine.score)
# (bob, set_marks, Some((list_assignments.assignments.mine.score, 495000 became 500000)))
3413 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":4,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"closes_after_seconds":345600,"allowance":"late-days","paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
6672 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
5094 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
8198 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
7203 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
4555 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
9127 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}]}
9560 +0h ines begin_upload {"files":[{"name":"tests.zip","size":2,"digest":"_\u0018'\u00103CCíßjìUF\töM\u0012#ãË\f\fc¢|Þ«ÖÉ\u0016"},{"name":"public/tests.zip","size":2,"digest":"_\u0018'\u00103CCíßjìUF\töM\u0012#ãË\f\fc¢|Þ«ÖÉ\u0016"}],"directory":true}
1958 +0h ines put_chunk {"data":"10","digest":"_\u0018'\u00103CCíßjìUF\töM\u0012#ãË\f\fc¢|Þ«ÖÉ\u0016"}
9775 +0h ines put_chunk {"file_index":1,"data":"10","digest":"_\u0018'\u00103CCíßjìUF\töM\u0012#ãË\f\fc¢|Þ«ÖÉ\u0016"}
7325 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]}],"results_per_day":1},"total":200000}
7940 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"group":"exams","team_set":"pairs"}}
6154 +24h root advance {}
9497 +24h root advance {}
2956 +49h root advance {}
3736 +0h ines update_assignment {"assignment":"final","settings":{"title":"final","points_possible":900000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"exams","team_set":"pairs"}}
8799 +0h ada submit {"assignment":"final","text":"0"}
496 +0h ines set_rubric {"assignment":"final","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":400000,"scoring":3,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer","lower":true}
2721 +0h ines set_marks {"assignment":"final","user":"bob","marks":[{"criterion":"works","levels":["full"]},{"criterion":"style","levels":["full"]}]}
6485 +0h ines set_rubric {"assignment":"final","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer"}
5074 +0h bob submit {"assignment":"hw-loops","text":"5"}
4962 +0h ines post_grades {"assignment":"final","hide":true}
7343 +0h ines update_course {"grace_seconds":3000}
5146 +0h robin lease_checks {"process":"runner","most":8}
8481 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
6569 +0h ines set_marks {"assignment":"final","user":"bob","marks":[{"criterion":"works","levels":["part"]},{"criterion":"style","levels":["full"]}]}
