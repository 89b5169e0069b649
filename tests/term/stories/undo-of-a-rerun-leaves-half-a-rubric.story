# repetition: undo restores (rerun_checks, Rubric)
# Difference { cell: hw-lists/bob, old: None, new: Some(0 of 90, Rubric 0, attempt 1, posted) }
7411 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
4528 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework"}}
2307 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}]}
695 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"¸\u001e£º~Nü\t¶¼Èù\u000e×\u0016§8VÊÈ¡Ï:ð0XÐ¥\u0001"},{"name":"public/tests.zip","size":3,"digest":"¸\u001e£º~Nü\t¶¼Èù\u000e×\u0016§8VÊÈ¡Ï:ð0XÐ¥\u0001"}],"directory":true}
5628 +0h ines put_chunk {"data":"105","digest":"¸\u001e£º~Nü\t¶¼Èù\u000e×\u0016§8VÊÈ¡Ï:ð0XÐ¥\u0001"}
2886 +0h ines put_chunk {"file_index":1,"data":"105","digest":"¸\u001e£º~Nü\t¶¼Èù\u000e×\u0016§8VÊÈ¡Ï:ð0XÐ¥\u0001"}
3124 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]}]},"total":200000}
2220 +0h bob submit {"assignment":"hw-lists","text":"3"}
389 +0h robin lease_checks {"process":"runner","most":8}
7458 +0h robin report_check {"report":{"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
5351 +0h ines begin_upload {"files":[{"name":"tests.zip","size":2,"digest":"\u0015xN\u000e\u0011ãÈ/5ÇB©*ôÞ\næÜ|\u0007\r»<o!×H\u0019\\)Ý"},{"name":"public/tests.zip","size":2,"digest":"\u0015xN\u000e\u0011ãÈ/5ÇB©*ôÞ\næÜ|\u0007\r»<o!×H\u0019\\)Ý"}],"directory":true}
6195 +0h ines put_chunk {"data":"67","digest":"\u0015xN\u000e\u0011ãÈ/5ÇB©*ôÞ\næÜ|\u0007\r»<o!×H\u0019\\)Ý"}
8867 +0h ines put_chunk {"file_index":1,"data":"67","digest":"\u0015xN\u000e\u0011ãÈ/5ÇB©*ôÞ\næÜ|\u0007\r»<o!×H\u0019\\)Ý"}
7347 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]},{"criterion":"style","tests":["secret"]}],"results_per_day":1},"total":200000}
6767 +0h ines rerun_checks {"assignment":"hw-lists","action":1,"reason":"fixed"}
7657 +0h robin lease_checks {"process":"runner","most":8}
6462 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
5918 +0h ines rerun_checks {"assignment":"hw-lists","action":2,"reason":"fixed"}
