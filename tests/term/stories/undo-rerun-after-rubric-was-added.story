# repetition: undo restores (rerun_checks, Tests)
# Difference { cell: hw-lists/fay, old: Some(76.5 of 90, Tests 76.5, attempt 1, posted), new: Some(90 of 90, Automatic 90, attempt 1, posted) }
7018 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
2866 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
6919 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"team_set":"pairs"}}
1545 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"¢ÔlVZèý¾L\u0015 GO79.¢OMjrxÏeB\u0011±gJ"},{"name":"public/tests.zip","size":3,"digest":"¢ÔlVZèý¾L\u0015 GO79.¢OMjrxÏeB\u0011±gJ"}],"directory":true}
4569 +0h ines put_chunk {"data":"359","digest":"¢ÔlVZèý¾L\u0015 GO79.¢OMjrxÏeB\u0011±gJ"}
3577 +0h ines put_chunk {"file_index":1,"data":"359","digest":"¢ÔlVZèý¾L\u0015 GO79.¢OMjrxÏeB\u0011±gJ"}
3715 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
8999 +0h fay submit {"assignment":"hw-lists","text":"5"}
3075 +0h robin lease_checks {"process":"runner","most":8}
7855 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
3373 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":400000,"scoring":3,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer"}
8214 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"ó8;HÏ#äë!\u0005_\fu9pfaý|®\"Öt\u0006!Ü\b¡"},{"name":"public/tests.zip","size":3,"digest":"ó8;HÏ#äë!\u0005_\fu9pfaý|®\"Öt\u0006!Ü\b¡"}],"directory":true}
9928 +0h ines put_chunk {"data":"392","digest":"ó8;HÏ#äë!\u0005_\fu9pfaý|®\"Öt\u0006!Ü\b¡"}
4318 +0h ines put_chunk {"file_index":1,"data":"392","digest":"ó8;HÏ#äë!\u0005_\fu9pfaý|®\"Öt\u0006!Ü\b¡"}
2563 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]},{"criterion":"style","tests":["secret"]}],"results_per_day":1,"best_counts":true},"total":200000}
6125 +0h ines rerun_checks {"assignment":"hw-lists","action":1,"reason":"fixed"}
4259 +0h robin lease_checks {"process":"runner","most":8}
5910 +0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
5712 +0h ines rerun_checks {"assignment":"hw-lists","action":2,"reason":"fixed"}
