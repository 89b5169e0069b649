# The late attempt is no better, so Ada keeps her late days for the next homework.
1 +0h ines update_grading_policy {"policy":{"late_days":2,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days"}}}
2 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true}}
3 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true}}
4 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"©_2DçÜ¾YE\u0002_iç\b@¿\u0018 Mïr¼müÑ¯ë\u0016ë"},{"name":"public/tests.zip","size":3,"digest":"©_2DçÜ¾YE\u0002_iç\b@¿\u0018 Mïr¼müÑ¯ë\u0016ë"}],"directory":true}
5 +0h ines put_chunk {"data":"800","digest":"©_2DçÜ¾YE\u0002_iç\b@¿\u0018 Mïr¼müÑ¯ë\u0016ë"}
6 +0h ines put_chunk {"file_index":1,"data":"800","digest":"©_2DçÜ¾YE\u0002_iç\b@¿\u0018 Mïr¼müÑ¯ë\u0016ë"}
7 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
8 +0h ada submit {"assignment":"hw-loops","text":"7"}
9 +0h robin lease_checks {"process":"runner","most":8}
10 +0h robin report_check {"report":{"score":160000,"max_score":200000,"tests":[{"name":"open","score":160000,"max_score":200000,"visibility":1}]}}
11 +48h root advance {}
12 +0h ada submit {"assignment":"hw-loops","text":"8"}
13 +0h robin lease_checks {"process":"runner","most":8}
14 +0h robin report_check {"report":{"score":160000,"max_score":200000,"tests":[{"name":"open","score":160000,"max_score":200000,"visibility":1}]}}
15 +168h root advance {}
16 +0h ada submit {"assignment":"hw-lists","text":"7"}
17 +0h ines set_grade {"assignment":"hw-lists","user":"ada","score":1000000}
