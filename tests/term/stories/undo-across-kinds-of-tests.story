# repetition: undo restores (rerun_checks, Tests)
# Difference { cell: hw-loops/ada, old: Some(50 of 100, Tests 50, attempt 1, posted), new: None }
1049 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":5000,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"closes_after_seconds":345600},"allowances":[{"name":"tokens","units":2}]}}
3542 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
7723 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
5868 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"ãïl\u0012o;÷Q2\u0007¯&Î\"\r\fBc\u001d\u0012RT~O+"},{"name":"public/tests.zip","size":3,"digest":"ãïl\u0012o;÷Q2\u0007¯&Î\"\r\fBc\u001d\u0012RT~O+"}],"directory":true}
1772 +0h ines put_chunk {"data":"879","digest":"ãïl\u0012o;÷Q2\u0007¯&Î\"\r\fBc\u001d\u0012RT~O+"}
6534 +0h ines put_chunk {"file_index":1,"data":"879","digest":"ãïl\u0012o;÷Q2\u0007¯&Î\"\r\fBc\u001d\u0012RT~O+"}
517 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
1975 +0h ada submit {"assignment":"hw-loops","text":"4"}
3611 ~0h ines set_checker {"assignment":"hw-loops","settings":{"scores":1},"total":200000}
8342 +0h ada submit {"assignment":"hw-loops","text":"16"}
2721 +0h bob submit {"assignment":"hw-loops","text":"1"}
3711 ~0h robin lease_checks {"process":"runner","most":8}
6049 ~0h robin report_check {"report":{"score":100000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
3994 ~0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"®L¶ö­\u0013Í<LÞRäp0rC\r\u0018\u0015÷d\u0003#\u0002]ÂF7"},{"name":"public/tests.zip","size":3,"digest":"®L¶ö­\u0013Í<LÞRäp0rC\r\u0018\u0015÷d\u0003#\u0002]ÂF7"}],"directory":true}
1113 ~0h ines put_chunk {"data":"256","digest":"®L¶ö­\u0013Í<LÞRäp0rC\r\u0018\u0015÷d\u0003#\u0002]ÂF7"}
1962 +0h ines put_chunk {"file_index":1,"data":"256","digest":"®L¶ö­\u0013Í<LÞRäp0rC\r\u0018\u0015÷d\u0003#\u0002]ÂF7"}
6981 ~0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2,"results_per_day":1,"best_counts":true},"total":200000}
6973 ~0h ines rerun_checks {"assignment":"hw-loops","action":1,"reason":"fixed"}
260 +0h gus pledge {"assignment":"hw-loops","files":[{"name":"work.txt","size":3,"digest":"#\u0006\n¥¬Ny\u0016ÅRüÕ\u000b\fS¿LO%fÕ¿Ú ¥°\u0010Ëå"}]}
9380 +0h robin lease_checks {"process":"runner","most":8}
3840 +0h robin report_check {"report":{"score":100000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
5482 +0h robin report_check {"report":{"score":70000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
3883 +0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
8451 +0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
3699 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
3779 +0h ines rerun_checks {"assignment":"hw-loops","action":2,"reason":"fixed"}
