# equal-routes: consent now or later (set_rubric, Rubric) [score]
# Difference { cell: hw-loops/bob, old: Some(85 of 100, Rubric 85, attempt 2), new: None }
3689 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
4740 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework"}}
3468 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":400000,"scoring":3,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]}]}
5488 +0h ines begin_upload {"files":[{"name":"tests.zip","size":2,"digest":"Ãzf(Ñ¦wì\u001e|Rg'Xú\u000ekª\u0004»\u0002\u0013\u0003\"ÿ+2"},{"name":"public/tests.zip","size":2,"digest":"Ãzf(Ñ¦wì\u001e|Rg'Xú\u000ekª\u0004»\u0002\u0013\u0003\"ÿ+2"}],"directory":true}
6799 +0h ines put_chunk {"data":"26","digest":"Ãzf(Ñ¦wì\u001e|Rg'Xú\u000ekª\u0004»\u0002\u0013\u0003\"ÿ+2"}
4147 +0h ines put_chunk {"file_index":1,"data":"26","digest":"Ãzf(Ñ¦wì\u001e|Rg'Xú\u000ekª\u0004»\u0002\u0013\u0003\"ÿ+2"}
5292 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]}],"best_counts":true},"total":200000}
3025 +24h root advance {"disks_full":true}
2670 +24h root advance {"disks_full":true}
1 +49h root advance {"disks_full":true}
3461 +0h ines submit_for_student {"assignment":"hw-loops","user":"bob","text":"12","submitted_at_ms":1788526800940,"reason":"in hospital"}
5108 +0h robin lease_checks {"process":"runner","most":8}
9184 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
229 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"\u000f»}²*+\u0011\u000e»þ÷(ý\t`¡[\u001aeU\u0010Z¤i²uÉê"},{"name":"public/tests.zip","size":3,"digest":"\u000f»}²*+\u0011\u000e»þ÷(ý\t`¡[\u001aeU\u0010Z¤i²uÉê"}],"directory":true}
5899 +0h ines put_chunk {"data":"136","digest":"\u000f»}²*+\u0011\u000e»þ÷(ý\t`¡[\u001aeU\u0010Z¤i²uÉê"}
9417 +0h ines put_chunk {"file_index":1,"data":"136","digest":"\u000f»}²*+\u0011\u000e»þ÷(ý\t`¡[\u001aeU\u0010Z¤i²uÉê"}
9918 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]},{"criterion":"style","tests":["secret"]}],"best_counts":true},"total":200000}
120 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer","lower":true}
3188 +0h bob submit {"assignment":"hw-loops","text":"11"}
4118 +0h ines post_grades {"assignment":"hw-loops"}
9009 +0h ines set_marks {"assignment":"hw-loops","user":"bob","marks":[{"criterion":"works","levels":["full"]}],"overall":{}}
5272 +0h robin lease_checks {"process":"runner","most":8}
3383 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
4420 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}],"reason":"fairer","lower":true}
