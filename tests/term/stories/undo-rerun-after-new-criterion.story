# repetition: undo restores (rerun_checks, Rubric)
# Difference { cell: hw-loops/ada, old: Some(40 of 80, Rubric 40, attempt 1, posted), new: None }
6594 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
621 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework"}}
7634 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}]}
1757 +0h ines begin_upload {"files":[{"name":"tests.zip","size":2,"digest":"r_Ðja\u0014ëYÈ5,\nge\u0017ÝfÏÏ÷ð½^ÔR±:aj"},{"name":"public/tests.zip","size":2,"digest":"r_Ðja\u0014ëYÈ5,\nge\u0017ÝfÏÏ÷ð½^ÔR±:aj"}],"directory":true}
9701 +0h ines put_chunk {"data":"99","digest":"r_Ðja\u0014ëYÈ5,\nge\u0017ÝfÏÏ÷ð½^ÔR±:aj"}
8372 +0h ines put_chunk {"file_index":1,"data":"99","digest":"r_Ðja\u0014ëYÈ5,\nge\u0017ÝfÏÏ÷ð½^ÔR±:aj"}
1919 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]}]},"total":200000}
4601 +0h ada submit {"assignment":"hw-loops","text":"16"}
8909 +0h ines set_checker {"assignment":"hw-loops","settings":{"scores":3,"criteria":[{"criterion":"works","tests":["open"]}],"best_counts":true},"total":250000}
7328 ~0h robin lease_checks {"process":"runner","most":8}
2958 ~0h robin report_check {"report":{"score":100000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
6113 +0h ines rerun_checks {"assignment":"hw-loops","action":1,"reason":"fixed"}
1311 +0h robin lease_checks {"process":"runner","most":8}
6691 ~0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
9550 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":400000,"scoring":3,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}]}],"reason":"fairer","lower":true}
2935 +0h ines rerun_checks {"assignment":"hw-loops","action":2,"reason":"fixed"}
