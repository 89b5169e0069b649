# repetition: undo restores (change_grades, frozen Tests) [score]
# Difference { cell: hw-lists/fay, old: Some(78 of 100, Tests 78, attempt 1, posted, frozen), new: Some(33 of 100, Tests 33, attempt 1, posted, frozen) }
3086 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":4,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"late-days","extensions":{"automatic_seconds":172800}},"allowances":[{"name":"tokens","units":2}]}}
4351 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
6980 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
9493 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"·\u000bñ³ÞÇ\tãßº¼fÏJVã­têê*½\u0006\u001d¬}Ôhò"},{"name":"public/tests.zip","size":3,"digest":"·\u000bñ³ÞÇ\tãßº¼fÏJVã­têê*½\u0006\u001d¬}Ôhò"}],"directory":true}
6163 +0h ines put_chunk {"data":"239","digest":"·\u000bñ³ÞÇ\tãßº¼fÏJVã­têê*½\u0006\u001d¬}Ôhò"}
4718 +0h ines put_chunk {"file_index":1,"data":"239","digest":"·\u000bñ³ÞÇ\tãßº¼fÏJVã­têê*½\u0006\u001d¬}Ôhò"}
3511 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2},"total":200000}
9803 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework"}}
7456 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"\u0016¹\u0011»\u0002íÎñÖ'\"kA\u0012\u0001³Èb²U­+òC1Õ7Û®ç"},{"name":"public/tests.zip","size":3,"digest":"\u0016¹\u0011»\u0002íÎñÖ'\"kA\u0012\u0001³Èb²U­+òC1Õ7Û®ç"}],"directory":true}
6093 +0h ines put_chunk {"data":"739","digest":"\u0016¹\u0011»\u0002íÎñÖ'\"kA\u0012\u0001³Èb²U­+òC1Õ7Û®ç"}
9363 +0h ines put_chunk {"file_index":1,"data":"739","digest":"\u0016¹\u0011»\u0002íÎñÖ'\"kA\u0012\u0001³Èb²U­+òC1Õ7Û®ç"}
884 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
4213 +49h root advance {"disks_full":true}
4061 +24h root advance {"disks_full":false}
5003 +0h ines set_checker {"assignment":"hw-lists","settings":{"scores":2,"best_counts":true},"total":250000}
1389 +0h ines set_grade {"assignment":"hw-lists","user":"ada","score":300000}
4863 +0h fay submit {"assignment":"hw-lists","text":"15"}
82 +0h cy submit {"assignment":"hw-loops","text":"4"}
6769 +0h robin lease_checks {"process":"runner","most":8}
8027 +0h robin report_check {"failure":"no disk"}
6794 +0h robin report_check {"report":{"score":70000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
2296 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":100000,"due_at_ms":1788319800000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"late-days","paid_is_on_time":true,"extensions":{"automatic_seconds":172800}}}}
4285 +0h ines change_grades {"assignment":"hw-lists","rule":{"scale_from":1000000}}
3616 +0h ines change_grades {"assignment":"hw-lists","rule":{"add":50000,"within_possible":true,"section":"B"}}
6423 +0h ines set_checker {"assignment":"hw-lists","settings":{"scores":1,"best_counts":true},"total":150000}
9985 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788319800000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"extensions":{"automatic_seconds":172800,"allowance":"tokens"}}}}
6177 +0h ines change_grades {"assignment":"hw-lists","rule":{"scale_from":100000}}
