# preview: a score write warns of what it replaces or lowers (choose_attempt) [score]
# Difference { cell: hw-lists/ada, old: Some(35 of 100, Tests 35, attempt 1, posted), new: Some(0 of 100, Tests 0, attempt 2, posted) }: None against Some(Some(0))
8664 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
9461 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true}}
1986 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"\u0003.Iî§X¬ãÄ\u000fNuh\u0019\u0019\nPn3^ãÎañj8¨ "},{"name":"public/tests.zip","size":3,"digest":"\u0003.Iî§X¬ãÄ\u000fNuh\u0019\u0019\nPn3^ãÎañj8¨ "}],"directory":true}
4248 +0h ines put_chunk {"data":"372","digest":"\u0003.Iî§X¬ãÄ\u000fNuh\u0019\u0019\nPn3^ãÎañj8¨ "}
2426 +0h ines put_chunk {"file_index":1,"data":"372","digest":"\u0003.Iî§X¬ãÄ\u000fNuh\u0019\u0019\nPn3^ãÎañj8¨ "}
9188 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2,"results_per_day":1},"total":200000}
7537 +0h ada pledge {"assignment":"hw-lists","files":[{"name":"work.txt","size":1,"digest":"M\u0006qS¬rJ~ Éy5ÿºgHx`ÕÎë#Ci}"}],"content":{"files":["0"]}}
2886 +0h robin lease_checks {"process":"runner","most":8}
7475 +0h robin report_check {"report":{"score":70000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
5888 +0h ines post_grades {"assignment":"hw-lists"}
9553 +0h ada submit {"assignment":"hw-lists","text":"10"}
3660 +0h robin lease_checks {"process":"runner","most":8}
2046 +0h robin report_check {"report":{"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
6268 +0h tom choose_attempt {"assignment":"hw-lists","user":"ada","reason":"wrong file"}
