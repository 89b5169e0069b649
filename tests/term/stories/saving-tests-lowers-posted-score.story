# round-trip: settings (set_checker, Automatic)
# Difference { cell: hw-lists/bob, old: Some(40 of 40, Automatic 40, attempt 1, posted), new: Some(16 of 40, Rubric 16, attempt 1, posted) }
4086 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
4320 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true}}
4129 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}]}
4233 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"\böN\"N®\u000fLÌ\u000f!g\u0018·F@\u0017Á\u001c^EðL~;\u0018®"},{"name":"public/tests.zip","size":3,"digest":"\böN\"N®\u000fLÌ\u000f!g\u0018·F@\u0017Á\u001c^EðL~;\u0018®"}],"directory":true}
7372 +0h ines put_chunk {"data":"167","digest":"\böN\"N®\u000fLÌ\u000f!g\u0018·F@\u0017Á\u001c^EðL~;\u0018®"}
2216 +0h ines put_chunk {"file_index":1,"data":"167","digest":"\böN\"N®\u000fLÌ\u000f!g\u0018·F@\u0017Á\u001c^EðL~;\u0018®"}
3750 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]}]},"total":200000}
4961 +0h bob submit {"assignment":"hw-lists","text":"10"}
9559 +0h robin lease_checks {"process":"runner","most":8}
1403 +0h robin report_check {"report":{"score":110000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
973 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer"}
