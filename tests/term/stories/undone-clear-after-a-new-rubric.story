# Bob's 13.5 of 90 was cleared while the rubric grew to 100 points, so it must return as 15.
9857 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
2511 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework"}}
2206 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]}]}
1453 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"®òÄKVfTòÖ«ÁU\\xÎ¼Û§)2Ü¹«æÏxÔ©Mð"},{"name":"public/tests.zip","size":3,"digest":"®òÄKVfTòÖ«ÁU\\xÎ¼Û§)2Ü¹«æÏxÔ©Mð"}],"directory":true}
3739 +0h ines put_chunk {"data":"999","digest":"®òÄKVfTòÖ«ÁU\\xÎ¼Û§)2Ü¹«æÏxÔ©Mð"}
9665 +0h ines put_chunk {"file_index":1,"data":"999","digest":"®òÄKVfTòÖ«ÁU\\xÎ¼Û§)2Ü¹«æÏxÔ©Mð"}
5831 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]}]},"total":200000}
5080 +0h bob submit {"assignment":"hw-loops","text":"15"}
6559 +0h robin lease_checks {"process":"runner","most":8}
3943 +0h robin report_check {"report":{"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
4595 +0h ines give_feedback {"assignment":"hw-loops","students":[{"user":"bob","score":10000}]}
9474 +0h ines change_grades {"assignment":"hw-loops","rule":{"add":50000,"within_possible":true}}
4952 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":400000,"scoring":3,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer"}
5095 +0h ines change_grades {"assignment":"hw-loops","clear":{"users":["bob"]}}
7175 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer","lower":true}
4993 +0h ines change_grades {"undo":"0"}
1416 +0h ines set_marks {"assignment":"hw-loops","user":"bob","marks":[{"criterion":"style","points":400000}]}
