# equal-routes: two steps in the other order (report_check and set_rubric, Rubric)
# Difference { cell: hw-lists/fay, old: Some(20 of 100, Rubric 20, attempt 1, posted), new: None }
2462 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
8227 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework"}}
8808 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}]}
3363 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"Nl\nNl£>Ý­QÛX¯ZÍÍ«U!fY_Ãëýü\u000fl<G"},{"name":"public/tests.zip","size":3,"digest":"Nl\nNl£>Ý­QÛX¯ZÍÍ«U!fY_Ãëýü\u000fl<G"}],"directory":true}
1969 +0h ines put_chunk {"data":"235","digest":"Nl\nNl£>Ý­QÛX¯ZÍÍ«U!fY_Ãëýü\u000fl<G"}
3252 +0h ines put_chunk {"file_index":1,"data":"235","digest":"Nl\nNl£>Ý­QÛX¯ZÍÍ«U!fY_Ãëýü\u000fl<G"}
1010 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]}]},"total":200000}
3794 +49h root advance {}
9242 +0h ines submit_for_student {"assignment":"hw-lists","user":"fay","text":"11","submitted_at_ms":1788433201500,"reason":"in hospital"}
682 +0h robin lease_checks {"process":"runner","most":8}
9659 +0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
5135 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer"}
