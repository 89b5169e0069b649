# consent: a posted score falls only on purpose (set_checker, Tests) [score]
# Difference { cell: hw-lists/ada, old: Some(55 of 100, Tests 55, attempt 1, posted), new: None }
3658 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
2154 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
7953 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
6539 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs"}}
2242 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
3496 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
3961 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
4976 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
2671 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000}]}
1763 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"lock_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","sections":["A"],"team_set":"pairs"}}
8621 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"\u001f°\u0015)JÜì\u000eÎ¯cÞÞÐW¾Ö\u001eã>X-eT~\t"},{"name":"public/tests.zip","size":3,"digest":"\u001f°\u0015)JÜì\u000eÎ¯cÞÞÐW¾Ö\u001eã>X-eT~\t"}],"directory":true}
5098 +0h ines put_chunk {"data":"558","digest":"\u001f°\u0015)JÜì\u000eÎ¯cÞÞÐW¾Ö\u001eã>X-eT~\t"}
9156 +0h ines put_chunk {"file_index":1,"data":"558","digest":"\u001f°\u0015)JÜì\u000eÎ¯cÞÞÐW¾Ö\u001eã>X-eT~\t"}
6102 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2,"results_per_day":1,"best_counts":true},"total":200000}
8878 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
1918 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"·?Õnë!H#\u0005g\u001cp¬ònºõ&\u0003np\u0015O\u00049¼í\u0006"},{"name":"public/tests.zip","size":3,"digest":"·?Õnë!H#\u0005g\u001cp¬ònºõ&\u0003np\u0015O\u00049¼í\u0006"}],"directory":true}
9625 +0h ines put_chunk {"data":"390","digest":"·?Õnë!H#\u0005g\u001cp¬ònºõ&\u0003np\u0015O\u00049¼í\u0006"}
7012 +0h ines put_chunk {"file_index":1,"data":"390","digest":"·?Õnë!H#\u0005g\u001cp¬ònºõ&\u0003np\u0015O\u00049¼í\u0006"}
5326 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":1,"results_per_day":1,"best_counts":true},"total":200000}
7214 +0h ada submit {"assignment":"hw-lists","text":"0"}
4472 +0h tom submit_for_student {"assignment":"hw-lists","user":"bob","text":"3","reason":"in hospital"}
7241 +0h robin lease_checks {"process":"runner","most":8}
4701 +0h robin report_check {"report":{"score":110000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
4460 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"ÏE\u000e]\u0012C a´¯3S`^Å{+â.0Èæ,*\u0011`É"},{"name":"public/tests.zip","size":3,"digest":"ÏE\u000e]\u0012C a´¯3S`^Å{+â.0Èæ,*\u0011`É"}],"directory":true}
3699 +0h ines put_chunk {"data":"682","digest":"ÏE\u000e]\u0012C a´¯3S`^Å{+â.0Èæ,*\u0011`É"}
1748 +0h ines put_chunk {"file_index":1,"data":"682","digest":"ÏE\u000e]\u0012C a´¯3S`^Å{+â.0Èæ,*\u0011`É"}
8755 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
8812 +0h ines rerun_checks {"assignment":"hw-lists","action":1,"reason":"fixed"}
3263 +0h robin lease_checks {"process":"runner","most":8}
6094 +0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
3262 +0h robin report_check {"report":{"score":110000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
9016 +0h robin report_check {"report":{"score":100000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
2511 +0h ines rerun_checks {"assignment":"hw-lists","action":2,"reason":"fixed"}
4782 +0h ines set_checker {"assignment":"hw-lists","settings":{"scores":2},"total":150000}
8591 +0h ines rerun_checks {"assignment":"hw-lists","action":4,"reason":"fixed"}
9806 +0h ines set_checker {"assignment":"hw-lists","settings":{"scores":2,"results_per_day":1,"best_counts":true},"total":200000}
