# equal-routes: adding points before or after a correction (rerun_checks)
# Difference { cell: hw-loops/dee, old: Some(50 of 100, Tests 50, attempt 1), new: Some(100 of 100, Automatic 100, attempt 1) }: Some(1000000) against Some(1010000)
32 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
2562 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
7868 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","team_set":"pairs"}}
2342 +0h dee pledge {"assignment":"hw-loops","files":[{"name":"work.txt","size":2,"digest":"³ê6{¬²}Ø$ È½n\u0004PFC\u0012§TâSÝßt\u001a\u0010Æ)\u000b"}],"content":{"files":["15"]}}
1595 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"À øK_¾|ø?I4\bè5nôæÉÜµ\u0017\rp±\f÷ìv4Ú^"},{"name":"public/tests.zip","size":3,"digest":"À øK_¾|ø?I4\bè5nôæÉÜµ\u0017\rp±\f÷ìv4Ú^"}],"directory":true}
5833 +0h ines put_chunk {"data":"517","digest":"À øK_¾|ø?I4\bè5nôæÉÜµ\u0017\rp±\f÷ìv4Ú^"}
3779 +0h ines put_chunk {"file_index":1,"data":"517","digest":"À øK_¾|ø?I4\bè5nôæÉÜµ\u0017\rp±\f÷ìv4Ú^"}
5731 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2},"total":200000}
1628 +0h ines rerun_checks {"assignment":"hw-loops","action":1,"reason":"fixed"}
574 +0h robin lease_checks {"process":"runner","most":8}
3288 +0h robin report_check {"report":{"score":100000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
2865 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","points_for_submitting":true,"team_set":"pairs"}}
8614 +0h ines rerun_checks {"assignment":"hw-loops","action":2,"reason":"fixed"}
7913 +0h ines rerun_checks {"assignment":"hw-loops","action":4,"reason":"fixed"}
