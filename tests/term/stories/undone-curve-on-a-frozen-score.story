# Undoing the second curve gives Dee's frozen 31.2 back, which today's rules wouldn't give.
6731 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"allowance":"late-days","refuse_unpaid":true},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
8487 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
4213 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
8427 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
1293 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
6263 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
1113 +0h ines give_units {"user":"bob","allowance":"late-days","units":2}
2254 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework"}}
8495 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"Á«Ø\"d¦è#x¬,\u001bJ£RYT\u0019\u0018\nÇÍî_¬"},{"name":"public/tests.zip","size":3,"digest":"Á«Ø\"d¦è#x¬,\u001bJ£RYT\u0019\u0018\nÇÍî_¬"}],"directory":true}
1979 +0h ines put_chunk {"data":"557","digest":"Á«Ø\"d¦è#x¬,\u001bJ£RYT\u0019\u0018\nÇÍî_¬"}
5894 +0h ines put_chunk {"file_index":1,"data":"557","digest":"Á«Ø\"d¦è#x¬,\u001bJ£RYT\u0019\u0018\nÇÍî_¬"}
8500 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2},"total":200000}
9394 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[4],"post_manually":true,"published":true,"group":"exams"}}
933 +1h root advance {}
4297 +1h root advance {}
3948 +0h tom set_grade {"assignment":"final","user":"fay"}
9970 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"å\u0017Ô&\u001e\u0005\rÅ¤Ë_h@8Ø\u0007ä*º¡rB\f@¸p\u001b"},{"name":"public/tests.zip","size":3,"digest":"å\u0017Ô&\u001e\u0005\rÅ¤Ë_h@8Ø\u0007ä*º¡rB\f@¸p\u001b"}],"directory":true}
2785 +0h ines put_chunk {"data":"460","digest":"å\u0017Ô&\u001e\u0005\rÅ¤Ë_h@8Ø\u0007ä*º¡rB\f@¸p\u001b"}
5804 +0h ines put_chunk {"file_index":1,"data":"460","digest":"å\u0017Ô&\u001e\u0005\rÅ¤Ë_h@8Ø\u0007ä*º¡rB\f@¸p\u001b"}
3943 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":1},"total":200000}
6902 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"working_days":true,"allowance":"late-days","max_units":2,"all_members_pay":true,"paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"improved","formula":"sum(max(homework, retakes))"},{"name":"score","formula":"improved / 3"}],"show_points":true},"lower":true}
3652 +0h eli submit {"assignment":"hw-loops","text":"15"}
5718 +24h root advance {}
2945 +1h root advance {}
2272 +1h root advance {}
8824 +0h fay submit {"assignment":"hw-loops","text":"0"}
3303 +24h root advance {}
4995 +6h root advance {}
8172 +13h root advance {}
3018 +13h root advance {}
3151 +0h ada submit {"assignment":"hw-loops","text":"16"}
3281 +0h ines update_assignment {"assignment":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788093000000,"submission_types":[4],"post_manually":true,"published":true,"group":"exams","retake":{"allowance":"tokens","units":1}}}
2142 +0h ines submit_for_student {"assignment":"hw-loops","user":"dee","text":"18","submitted_at_ms":1788562801180,"reason":"in hospital"}
623 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"Z´ DIª\u0001T%·>ð3kO{\u0016SþË2µ\u0011\r¨\u000b^4"},{"name":"public/tests.zip","size":3,"digest":"Z´ DIª\u0001T%·>ð3kO{\u0016SþË2µ\u0011\r¨\u000b^4"}],"directory":true}
210 +0h ines put_chunk {"data":"658","digest":"Z´ DIª\u0001T%·>ð3kO{\u0016SþË2µ\u0011\r¨\u000b^4"}
9960 +0h ines put_chunk {"file_index":1,"data":"658","digest":"Z´ DIª\u0001T%·>ð3kO{\u0016SþË2µ\u0011\r¨\u000b^4"}
1531 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
7846 +0h ines rerun_checks {"assignment":"hw-loops","action":1,"reason":"fixed"}
5164 +0h robin lease_checks {"process":"runner","most":8}
7439 +0h robin report_check {"report":{"score":70000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
188 +0h robin report_check {"report":{"score":110000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
4337 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
1276 +0h ines set_checker {"assignment":"hw-loops","settings":{"scores":2,"best_counts":true},"total":150000}
3266 +0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
8265 +0h ines rerun_checks {"assignment":"hw-loops","action":2,"reason":"fixed"}
2696 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"°Ç¨\u0006¥Ñ«=å{)fqr(ìUÅ-®æÿêe\u0018²!"},{"name":"public/tests.zip","size":3,"digest":"°Ç¨\u0006¥Ñ«=å{)fqr(ìUÅ-®æÿêe\u0018²!"}],"directory":true}
8284 +0h ines put_chunk {"data":"647","digest":"°Ç¨\u0006¥Ñ«=å{)fqr(ìUÅ-®æÿêe\u0018²!"}
2755 +0h ines put_chunk {"file_index":1,"data":"647","digest":"°Ç¨\u0006¥Ñ«=å{)fqr(ìUÅ-®æÿêe\u0018²!"}
3551 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2},"total":200000}
9476 +0h ines rerun_checks {"assignment":"hw-loops","action":1,"reason":"fixed"}
355 +0h robin lease_checks {"process":"runner","most":8}
1551 +0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
6230 +0h robin report_check {"report":{"score":70000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
958 +0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
8600 +0h robin report_check {"report":{"score":110000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
5146 +0h ines change_grades {"assignment":"hw-loops","rule":{"add":-30000,"within_possible":true}}
6699 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"tokens"},"anonymous_grading":true}}
4306 +0h ines rerun_checks {"assignment":"hw-loops","action":2,"reason":"fixed"}
6260 +0h ines post_grades {"assignment":"hw-loops"}
2424 +0h ines set_grade {"assignment":"hw-loops","user":"dee","score":550000}
2546 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"tokens","paid_is_on_time":true},"anonymous_grading":true}}
7997 +0h ines set_grade {"assignment":"hw-loops","user":"ada","score":1000000}
7742 +0h ines change_grades {"assignment":"hw-loops","rule":{"add":-30000}}
