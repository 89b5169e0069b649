# A curve gives the same score before and after a rerun is undone.
4583 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
3344 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
1374 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
305 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"%êñ²jw§¥7ÙÚÓþ½\u0005£ÀCMvEÔuÃ3i\u0004#µ"},{"name":"public/tests.zip","size":3,"digest":"%êñ²jw§¥7ÙÚÓþ½\u0005£ÀCMvEÔuÃ3i\u0004#µ"}],"directory":true}
5232 +0h ines put_chunk {"data":"193","digest":"%êñ²jw§¥7ÙÚÓþ½\u0005£ÀCMvEÔuÃ3i\u0004#µ"}
4667 +0h ines put_chunk {"file_index":1,"data":"193","digest":"%êñ²jw§¥7ÙÚÓþ½\u0005£ÀCMvEÔuÃ3i\u0004#µ"}
4891 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
5490 +0h ada submit {"assignment":"hw-loops","text":"7"}
625 +0h ines set_team {"team_set":"pairs","team":"green","members":["ada","fay"],"lower":true}
9237 +0h fay pledge {"assignment":"hw-loops","files":[{"name":"work.txt","size":1,"digest":"Ö;Ù¨&¯Áþ£qZdá\u001eâ\u000f\u0013äk_RÅ\u0001\u0013f\u0005³¤"}],"content":{"files":["1"]}}
5471 +0h robin lease_checks {"process":"runner","most":8}
4533 +0h robin report_check {"report":{"score":110000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
5943 +0h cy submit {"assignment":"hw-loops","text":"18"}
6939 +0h ines begin_upload {"files":[{"name":"tests.zip","size":1,"digest":"³7+XMÀßlçWúCôYÊ\u001f\fA bËúAÐ\"Ê$ö="},{"name":"public/tests.zip","size":1,"digest":"³7+XMÀßlçWúCôYÊ\u001f\fA bËúAÐ\"Ê$ö="}],"directory":true}
380 +0h ines put_chunk {"data":"5","digest":"³7+XMÀßlçWúCôYÊ\u001f\fA bËúAÐ\"Ê$ö="}
3345 +0h ines put_chunk {"file_index":1,"data":"5","digest":"³7+XMÀßlçWúCôYÊ\u001f\fA bËúAÐ\"Ê$ö="}
6665 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2},"total":200000}
7028 +0h ines rerun_checks {"assignment":"hw-loops","action":1,"reason":"fixed"}
9664 +0h robin lease_checks {"process":"runner","most":8}
5370 +0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
57 +0h robin report_check {"report":{"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
9467 +0h ines rerun_checks {"assignment":"hw-loops","action":2,"reason":"fixed"}
5110 +0h ines rerun_checks {"assignment":"hw-loops","action":4,"reason":"fixed"}
