# Cy's work is ungraded until the undo, because its result came while there was a rubric.
5346 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000,"drop_lowest":1}}
5428 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
4120 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
1500 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"·?Õnë!H#\u0005g\u001cp¬ònºõ&\u0003np\u0015O\u00049¼í\u0006"},{"name":"public/tests.zip","size":3,"digest":"·?Õnë!H#\u0005g\u001cp¬ònºõ&\u0003np\u0015O\u00049¼í\u0006"}],"directory":true}
4898 +0h ines put_chunk {"data":"390","digest":"·?Õnë!H#\u0005g\u001cp¬ònºõ&\u0003np\u0015O\u00049¼í\u0006"}
5190 +0h ines put_chunk {"file_index":1,"data":"390","digest":"·?Õnë!H#\u0005g\u001cp¬ònºõ&\u0003np\u0015O\u00049¼í\u0006"}
6121 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2},"total":200000}
5444 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer","lower":true}
9623 +0h cy submit {"assignment":"hw-loops","text":"18"}
9523 +0h robin lease_checks {"process":"runner","most":8}
883 +0h robin report_check {"report":{"score":80000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
9685 +0h ines set_rubric {"assignment":"hw-loops","reason":"fairer"}
4473 +0h tom change_grades {"assignment":"hw-loops","csv":"student,score\nada,95\ncy,95\n"}
