# equal-routes: two steps in the other order (report_check and set_marks, Rubric) [score]
# Difference { cell: hw-loops/ada, old: Some(0 of 90, Rubric 0, attempt 2, posted), new: Some(80 of 90, Rubric 80, attempt 1, posted) }
1939 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
9238 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"lock_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework"}}
2901 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}]}
6318 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"AÜÁ\u0013£\u0013÷ó÷.gû\u000b\\;kPD\u001dp\u0017pÕ\u001dù®O}í"},{"name":"public/tests.zip","size":3,"digest":"AÜÁ\u0013£\u0013÷ó÷.gû\u000b\\;kPD\u001dp\u0017pÕ\u001dù®O}í"}],"directory":true}
9184 +0h ines put_chunk {"data":"740","digest":"AÜÁ\u0013£\u0013÷ó÷.gû\u000b\\;kPD\u001dp\u0017pÕ\u001dù®O}í"}
3934 +0h ines put_chunk {"file_index":1,"data":"740","digest":"AÜÁ\u0013£\u0013÷ó÷.gû\u000b\\;kPD\u001dp\u0017pÕ\u001dù®O}í"}
7075 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]}]},"total":200000}
5564 +0h ada pledge {"assignment":"hw-loops","files":[{"name":"work.txt","size":2,"digest":"+Çï_DñºÑV,\u001d@ÔQõ\u0010-i\n0,­«2ÿØëô ß"}],"content":{"files":["17"]}}
8884 +0h ines set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"works","levels":["full"]},{"criterion":"style","points":400000}]}
6331 +0h ada submit {"assignment":"hw-loops","text":"4"}
4885 +0h ines begin_upload {"files":[{"name":"tests.zip","size":1,"digest":"Ö;Ù¨&¯Áþ£qZdá\u001eâ\u000f\u0013äk_RÅ\u0001\u0013f\u0005³¤"},{"name":"public/tests.zip","size":1,"digest":"Ö;Ù¨&¯Áþ£qZdá\u001eâ\u000f\u0013äk_RÅ\u0001\u0013f\u0005³¤"}],"directory":true}
5955 +0h ines put_chunk {"data":"1","digest":"Ö;Ù¨&¯Áþ£qZdá\u001eâ\u000f\u0013äk_RÅ\u0001\u0013f\u0005³¤"}
1324 +0h ines put_chunk {"file_index":1,"data":"1","digest":"Ö;Ù¨&¯Áþ£qZdá\u001eâ\u000f\u0013äk_RÅ\u0001\u0013f\u0005³¤"}
6104 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]}]},"total":200000}
5987 +0h ines rerun_checks {"assignment":"hw-loops","action":1,"reason":"fixed"}
2732 +0h cy submit {"assignment":"hw-loops","text":"9"}
6939 +0h cy submit {"assignment":"hw-loops","text":"14"}
8283 +0h robin lease_checks {"process":"runner","most":8}
9710 +0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
1076 +0h robin report_check {"report":{"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
102 +0h robin report_check {"report":{"score":70000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
3936 +0h robin report_check {"report":{"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
3797 +0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
7757 +0h lia set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"style","levels":["full"]}]}
