# equal-routes: adding points before or after a correction (rerun_checks)
# Difference { cell: hw-loops/cy, old: Some(0 of 100, Tests 0, attempt 1, posted), new: Some(100 of 100, Automatic 100, attempt 1, posted) }: Some(1000000) against Some(1010000)
8984 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
6595 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
5630 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"team_set":"pairs"}}
312 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":".;ãRüE­BÍ9¸\u0018³n¾\u0007Á\u0007FÒ\u001e\rÈ\u001dÐè\u0004\u001a"},{"name":"public/tests.zip","size":3,"digest":".;ãRüE­BÍ9¸\u0018³n¾\u0007Á\u0007FÒ\u001e\rÈ\u001dÐè\u0004\u001a"}],"directory":true}
6400 +0h ines put_chunk {"data":"169","digest":".;ãRüE­BÍ9¸\u0018³n¾\u0007Á\u0007FÒ\u001e\rÈ\u001dÐè\u0004\u001a"}
4918 +0h ines put_chunk {"file_index":1,"data":"169","digest":".;ãRüE­BÍ9¸\u0018³n¾\u0007Á\u0007FÒ\u001e\rÈ\u001dÐè\u0004\u001a"}
1444 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
7829 +0h cy submit {"assignment":"hw-loops","text":"18"}
5922 +0h ines update_enrollment {"user":"cy","state":5,"reason":"in hospital"}
5263 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"F¦\u0001R¾¦ûòaåqõ.Â1üX3XÏ9­F)\r®ÛX}O"},{"name":"public/tests.zip","size":3,"digest":"F¦\u0001R¾¦ûòaåqõ.Â1üX3XÏ9­F)\r®ÛX}O"}],"directory":true}
7015 +0h ines put_chunk {"data":"130","digest":"F¦\u0001R¾¦ûòaåqõ.Â1üX3XÏ9­F)\r®ÛX}O"}
8470 +0h ines put_chunk {"file_index":1,"data":"130","digest":"F¦\u0001R¾¦ûòaåqõ.Â1üX3XÏ9­F)\r®ÛX}O"}
880 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":1},"total":200000}
3150 +0h ines rerun_checks {"assignment":"hw-loops","action":1,"reason":"fixed"}
7749 +0h robin lease_checks {"process":"runner","most":8}
5602 +0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
4616 +0h robin report_check {"report":{"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
543 +0h ines rerun_checks {"assignment":"hw-loops","action":2,"reason":"fixed"}
