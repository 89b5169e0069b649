# repetition: undo restores (rerun_checks, Rubric)
# Difference { cell: hw-trees/bob, old: Some(50 of 50, Rubric 50, attempt 1, posted), new: None }
110 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
3702 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788611400000,"lock_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework"}}
7959 +0h ines set_rubric {"assignment":"hw-trees","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"docs","title":"docs","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}],"extra":true}]}
2973 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"/_÷#æEÍþÿ=xìÏ÷ûpóÍ\u000eÑ­\u000emñ-ÄQ£Ç"},{"name":"public/tests.zip","size":3,"digest":"/_÷#æEÍþÿ=xìÏ÷ûpóÍ\u000eÑ­\u000emñ-ÄQ£Ç"}],"directory":true}
6879 +0h ines put_chunk {"data":"415","digest":"/_÷#æEÍþÿ=xìÏ÷ûpóÍ\u000eÑ­\u000emñ-ÄQ£Ç"}
4578 +0h ines put_chunk {"file_index":1,"data":"415","digest":"/_÷#æEÍþÿ=xìÏ÷ûpóÍ\u000eÑ­\u000emñ-ÄQ£Ç"}
7344 +0h ines set_checker {"assignment":"hw-trees","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]},{"criterion":"style","tests":["secret"]}]},"total":200000}
7603 +0h bob submit {"assignment":"hw-trees","text":"15"}
2760 +0h ines rerun_checks {"assignment":"hw-trees","action":1,"reason":"fixed"}
2822 +0h robin lease_checks {"process":"runner","most":8}
875 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
2555 +0h ines set_rubric {"assignment":"hw-trees","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer","lower":true}
4597 +0h ines set_rubric {"assignment":"hw-trees","reason":"fairer"}
8753 +0h ines rerun_checks {"assignment":"hw-trees","action":2,"reason":"fixed"}
