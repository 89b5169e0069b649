# repetition: undo restores (rerun_checks, Tests) [score]
# After the undo, Dee's best attempt has only feedback again, but the 40 of her other attempt stays.
2100 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
3544 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
576 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"¯PaÃæï\u0016çæ]2Fö_\u0015iq\u001d1\u001e[ÝýÃ`¹ÀsÄQG"},{"name":"public/tests.zip","size":3,"digest":"¯PaÃæï\u0016çæ]2Fö_\u0015iq\u001d1\u001e[ÝýÃ`¹ÀsÄQG"}],"directory":true}
380 +0h ines put_chunk {"data":"746","digest":"¯PaÃæï\u0016çæ]2Fö_\u0015iq\u001d1\u001e[ÝýÃ`¹ÀsÄQG"}
661 +0h ines put_chunk {"file_index":1,"data":"746","digest":"¯PaÃæï\u0016çæ]2Fö_\u0015iq\u001d1\u001e[ÝýÃ`¹ÀsÄQG"}
2674 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":1},"total":200000}
4490 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788438600000,"lock_at_ms":1788697800000,"submission_types":[1,2],"published":true,"group":"homework"}}
5263 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"Å×òþ00¨ºÀRÝ\fìàsÒÜ/b£÷åÞ\u000bé0a7R"},{"name":"public/tests.zip","size":3,"digest":"Å×òþ00¨ºÀRÝ\fìàsÒÜ/b£÷åÞ\u000bé0a7R"}],"directory":true}
2674 +0h ines put_chunk {"data":"316","digest":"Å×òþ00¨ºÀRÝ\fìàsÒÜ/b£÷åÞ\u000bé0a7R"}
3725 +0h ines put_chunk {"file_index":1,"data":"316","digest":"Å×òþ00¨ºÀRÝ\fìàsÒÜ/b£÷åÞ\u000bé0a7R"}
2480 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
2309 +0h dee submit {"assignment":"hw-loops","text":"8"}
8469 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"]\u0019A¢­+S ºüø¥;\\©:K\u0014^Ó¯Ì\u0012;$ÿ<"},{"name":"public/tests.zip","size":3,"digest":"]\u0019A¢­+S ºüø¥;\\©:K\u0014^Ó¯Ì\u0012;$ÿ<"}],"directory":true}
5705 +0h ines put_chunk {"data":"803","digest":"]\u0019A¢­+S ºüø¥;\\©:K\u0014^Ó¯Ì\u0012;$ÿ<"}
5847 +0h ines put_chunk {"file_index":1,"data":"803","digest":"]\u0019A¢­+S ºüø¥;\\©:K\u0014^Ó¯Ì\u0012;$ÿ<"}
8255 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
4287 +0h ines rerun_checks {"assignment":"hw-loops","action":1,"reason":"fixed"}
5179 +0h bob submit {"assignment":"hw-lists","text":"0"}
846 +0h robin lease_checks {"process":"runner","most":8}
630 +0h robin report_check {"report":{"score":70000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
6951 +0h robin report_check {"report":{"score":70000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
8452 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
9 +0h dee submit {"assignment":"hw-loops","text":"7"}
6261 +0h robin lease_checks {"process":"runner","most":8}
5777 +0h robin report_check {"report":{"score":80000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
8169 +0h ines rerun_checks {"assignment":"hw-loops","action":2,"reason":"fixed"}
