# repetition: restoring a rule restores the scores (update_grading_policy, Rubric) [score]
# Difference { cell: hw-trees/ada, old: Some(2 of 40, Rubric 10, attempt 2, posted), new: Some(10 of 40, Rubric 10, attempt 1, posted) }
1660 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"latest_counts":true,"extensions":{"automatic_seconds":172800,"allowance":"tokens"}},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
4192 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
3785 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":2000}}
9019 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework"}}
3056 +0h ines set_rubric {"assignment":"hw-trees","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]}]}
1448 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"`aFO\u0018»\u0000D\u0007¥[p; Óìeh,ÄË^ñ¼a\u0017Ô"},{"name":"public/tests.zip","size":3,"digest":"`aFO\u0018»\u0000D\u0007¥[p; Óìeh,ÄË^ñ¼a\u0017Ô"}],"directory":true}
2182 +0h ines put_chunk {"data":"900","digest":"`aFO\u0018»\u0000D\u0007¥[p; Óìeh,ÄË^ñ¼a\u0017Ô"}
6801 +0h ines put_chunk {"file_index":1,"data":"900","digest":"`aFO\u0018»\u0000D\u0007¥[p; Óìeh,ÄË^ñ¼a\u0017Ô"}
4585 +0h ines set_checker {"assignment":"hw-trees","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]}]},"total":200000}
7760 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"exams"}}
9460 ~1h root advance {"disks_full":true}
3079 +13h root advance {"disks_full":false}
8014 +0h tom submit_for_student {"assignment":"hw-trees","user":"ada","text":"0","submitted_at_ms":1788310800790,"reason":"in hospital"}
7474 +0h ines set_marks {"assignment":"hw-trees","user":"ada","marks":[{"criterion":"works","levels":["part"]}]}
9449 ~0h robin lease_checks {"process":"runner","most":8}
4999 +0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
1211 +49h root advance {"disks_full":false}
4032 +0h ada submit {"assignment":"hw-trees","text":"16"}
7924 ~0h ines set_marks {"assignment":"hw-trees","user":"ada","marks":[{"criterion":"works","levels":["part"]}]}
9596 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}]},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"top","formula":"sum(best(2, homework))"},{"name":"score","formula":"top / 4 + percent(final) / 2"}],"show_points":true}}
