# repetition: undo restores (rerun_checks, frozen Automatic) [score]
# Difference { cell: hw-lists/bob, old: Some(100 of 100, Automatic 100, attempt 1, frozen), new: Some(75 of 100, Automatic 100, attempt 1) }
504 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000,"drop_lowest":1}}
1960 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
8729 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788352200000,"lock_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true}}
5632 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"LÕÆÖØNEÊ¾d¤¯÷ìÃ\u0011Âm\t-%`üçx>/]¹\u001d "},{"name":"public/tests.zip","size":3,"digest":"LÕÆÖØNEÊ¾d¤¯÷ìÃ\u0011Âm\t-%`üçx>/]¹\u001d "}],"directory":true}
2899 +0h ines put_chunk {"data":"989","digest":"LÕÆÖØNEÊ¾d¤¯÷ìÃ\u0011Âm\t-%`üçx>/]¹\u001d "}
3093 +0h ines put_chunk {"file_index":1,"data":"989","digest":"LÕÆÖØNEÊ¾d¤¯÷ìÃ\u0011Âm\t-%`üçx>/]¹\u001d "}
9550 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
5309 +24h root advance {}
4279 +0h ines set_checker {"assignment":"hw-lists","settings":{"scores":1},"total":200000}
417 +6h root advance {}
675 +0h bob submit {"assignment":"hw-lists","text":"3"}
3730 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}]},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"improved","formula":"sum(max(homework, retakes))"},{"name":"score","formula":"improved / 3"}]}}
4477 +0h robin lease_checks {"process":"runner","most":8}
1588 +0h robin report_check {"report":{"score":200000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
6935 +0h ines post_grades {"assignment":"hw-lists","users":["bob"],"hide":true}
8061 +0h ines rerun_checks {"assignment":"hw-lists","action":1,"reason":"fixed"}
6584 +0h ines rerun_checks {"assignment":"hw-lists","action":2,"reason":"fixed"}
