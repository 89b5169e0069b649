# repetition: undo restores (rerun_checks, frozen Tests) [score]
# Difference { cell: hw-lists/fay, old: None, new: Some(50 of 100, Tests 50, attempt 1, posted, frozen) }
3402 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}]},"allowances":[{"name":"tokens","units":2}]}}
6203 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
3791 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
8917 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
8617 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
8296 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788611400000,"lock_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework"}}
5651 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
4264 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"¶A<¾\u00014õ®²¶\u000b\\ä3G]\u0012âé8½"},{"name":"public/tests.zip","size":3,"digest":"¶A<¾\u00014õ®²¶\u000b\\ä3G]\u0012âé8½"}],"directory":true}
4220 +0h ines put_chunk {"data":"949","digest":"¶A<¾\u00014õ®²¶\u000b\\ä3G]\u0012âé8½"}
6108 +0h ines put_chunk {"file_index":1,"data":"949","digest":"¶A<¾\u00014õ®²¶\u000b\\ä3G]\u0012âé8½"}
9706 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
7840 +0h fay submit {"assignment":"hw-lists","text":"2"}
5731 +0h robin lease_checks {"process":"runner","most":8}
2753 +0h robin report_check {"report":{"score":80000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
4628 +0h ines submit_for_student {"assignment":"hw-lists","user":"fay","text":"18","reason":"in hospital"}
1208 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"K\u000f¯hóÈê\u000eid\u001c\u0003Dg\u0010éZS¤¿î\r¦©*Pïq×"},{"name":"public/tests.zip","size":3,"digest":"K\u000f¯hóÈê\u000eid\u001c\u0003Dg\u0010éZS¤¿î\r¦©*Pïq×"}],"directory":true}
7101 +0h ines put_chunk {"data":"484","digest":"K\u000f¯hóÈê\u000eid\u001c\u0003Dg\u0010éZS¤¿î\r¦©*Pïq×"}
7243 +0h ines put_chunk {"file_index":1,"data":"484","digest":"K\u000f¯hóÈê\u000eid\u001c\u0003Dg\u0010éZS¤¿î\r¦©*Pïq×"}
209 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":1},"total":200000}
9049 +0h ines rerun_checks {"assignment":"hw-lists","action":1,"reason":"fixed"}
3542 +0h robin lease_checks {"process":"runner","most":8}
5736 +0h robin report_check {"report":{"score":200000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
7366 +0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
6174 +0h ines rerun_checks {"assignment":"hw-lists","action":2,"reason":"fixed"}
166 +0h ines begin_upload {"files":[{"name":"tests.zip","size":2,"digest":"}ÚÈbÄ\u0019\náéÆ'½c×\bYü ÁÎxo/ü¶ïÑð"},{"name":"public/tests.zip","size":2,"digest":"}ÚÈbÄ\u0019\náéÆ'½c×\bYü ÁÎxo/ü¶ïÑð"}],"directory":true}
6512 +0h ines put_chunk {"data":"78","digest":"}ÚÈbÄ\u0019\náéÆ'½c×\bYü ÁÎxo/ü¶ïÑð"}
3085 +0h ines put_chunk {"file_index":1,"data":"78","digest":"}ÚÈbÄ\u0019\náéÆ'½c×\bYü ÁÎxo/ü¶ïÑð"}
8912 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
3349 +0h ines rerun_checks {"assignment":"hw-lists","action":1,"reason":"fixed"}
2669 +0h robin lease_checks {"process":"runner","most":8}
4315 +0h robin report_check {"report":{"score":100000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
3428 +0h robin report_check {"report":{"score":70000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
8448 +0h ines rerun_checks {"assignment":"hw-lists","action":2,"reason":"fixed"}
