# equal-routes: adding points before or after a correction (rerun_checks) [score]
# Difference { cell: hw-trees/ada, old: Some(0 of 100, Tests 0, attempt 1, posted), new: Some(55 of 100, Tests 55, attempt 1, posted, frozen) }: Some(550000) against Some(560000)
7554 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
427 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
8446 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
7818 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"_ÿY\u000fOî\f©[a¥7½}\u001c>ÔX\u0019O5¶ßøèn\u0019("},{"name":"public/tests.zip","size":3,"digest":"_ÿY\u000fOî\f©[a¥7½}\u001c>ÔX\u0019O5¶ßøèn\u0019("}],"directory":true}
6550 +0h ines put_chunk {"data":"462","digest":"_ÿY\u000fOî\f©[a¥7½}\u001c>ÔX\u0019O5¶ßøèn\u0019("}
7241 +0h ines put_chunk {"file_index":1,"data":"462","digest":"_ÿY\u000fOî\f©[a¥7½}\u001c>ÔX\u0019O5¶ßøèn\u0019("}
313 +0h ines set_checker {"assignment":"hw-trees","settings":{"upload_id":"latest","scores":2},"total":200000}
1941 +1h root advance {"disks_full":true}
3258 +0h eli submit {"assignment":"hw-trees","text":"1"}
3611 +0h tom submit_for_student {"assignment":"hw-trees","user":"ada","text":"14","reason":"in hospital"}
7023 +0h ines set_checker {"assignment":"hw-trees","settings":{"scores":2},"total":150000}
3975 +0h ines rerun_checks {"assignment":"hw-trees","action":1,"reason":"fixed"}
5243 +0h robin lease_checks {"process":"runner","most":8}
3715 +0h robin report_check {"report":{"score":100000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
5282 +0h robin report_check {"report":{"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
619 +0h robin report_check {"report":{"score":110000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
5739 +0h ines update_assignment {"assignment":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"latest_counts":true},"team_set":"pairs"}}
6478 +0h ines rerun_checks {"assignment":"hw-trees","action":2,"reason":"fixed"}
5274 +0h ines rerun_checks {"assignment":"hw-trees","action":4,"reason":"fixed"}
