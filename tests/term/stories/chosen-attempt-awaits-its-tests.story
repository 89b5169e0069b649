# consent: a posted score falls only on purpose (report_check, Tests) [score]
# Difference { cell: hw-lists/eli, old: Some(70 of 100, Tests 70, attempt 2, posted), new: Some(55 of 100, Tests 55, attempt 1, posted) }
5809 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
1281 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework"}}
2963 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"eçÑp¥m[²9Åp¾~}S$}F¼\u0004¶Ï¾%9\u001b\u0017ý"},{"name":"public/tests.zip","size":3,"digest":"eçÑp¥m[²9Åp¾~}S$}F¼\u0004¶Ï¾%9\u001b\u0017ý"}],"directory":true}
2353 +0h ines put_chunk {"data":"139","digest":"eçÑp¥m[²9Åp¾~}S$}F¼\u0004¶Ï¾%9\u001b\u0017ý"}
5010 +0h ines put_chunk {"file_index":1,"data":"139","digest":"eçÑp¥m[²9Åp¾~}S$}F¼\u0004¶Ï¾%9\u001b\u0017ý"}
3845 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
4044 +0h cy submit {"assignment":"hw-lists","text":"6"}
8062 +0h robin lease_checks {"process":"runner","most":8}
8150 ~0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
6515 +13h root advance {"disks_full":true}
2465 ~13h root advance {"disks_full":false}
5178 ~6h root advance {"disks_full":false}
6538 +1h root advance {"disks_full":true}
2796 ~24h root advance {"disks_full":false}
5905 ~24h root advance {"disks_full":false}
6973 +0h tom submit_for_student {"assignment":"hw-lists","user":"eli","text":"3","submitted_at_ms":1788552001490,"reason":"in hospital"}
6620 ~0h eli submit {"assignment":"hw-lists","text":"6"}
9355 ~6h root advance {"disks_full":false}
60 ~0h ines choose_attempt {"assignment":"hw-lists","attempt":1,"user":"eli","reason":"wrong file"}
3139 ~0h robin lease_checks {"process":"runner","most":8}
8419 +0h robin report_check {"report":{"score":110000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
