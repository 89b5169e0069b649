# repetition: restoring a rule restores the scores (update_grading_policy, Rubric) [score]
# Difference { cell: hw-trees/eli, old: None, new: Some(80 of 100, Rubric 80, attempt 1) }
8978 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
3841 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":2000}}
8568 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true}}
3754 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"|Näi¢\u000b\u001f5º,ó\u0015r=\u000eHÀh\u0019h\\ÀP#¢ÇµS7\u0017"},{"name":"public/tests.zip","size":3,"digest":"|Näi¢\u000b\u001f5º,ó\u0015r=\u000eHÀh\u0019h\\ÀP#¢ÇµS7\u0017"}],"directory":true}
2022 +0h ines put_chunk {"data":"355","digest":"|Näi¢\u000b\u001f5º,ó\u0015r=\u000eHÀh\u0019h\\ÀP#¢ÇµS7\u0017"}
1177 +0h ines put_chunk {"file_index":1,"data":"355","digest":"|Näi¢\u000b\u001f5º,ó\u0015r=\u000eHÀh\u0019h\\ÀP#¢ÇµS7\u0017"}
9581 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2},"total":200000}
581 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true}}
3715 +0h ines set_rubric {"assignment":"hw-trees","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":400000,"scoring":3,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}]}
6693 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"A½M\u001aá4Wø¼q¤\u0019¬,»\u0001!!\u0019¶d`Ø¹õ®"},{"name":"public/tests.zip","size":3,"digest":"A½M\u001aá4Wø¼q¤\u0019¬,»\u0001!!\u0019¶d`Ø¹õ®"}],"directory":true}
9356 +0h ines put_chunk {"data":"704","digest":"A½M\u001aá4Wø¼q¤\u0019¬,»\u0001!!\u0019¶d`Ø¹õ®"}
5347 +0h ines put_chunk {"file_index":1,"data":"704","digest":"A½M\u001aá4Wø¼q¤\u0019¬,»\u0001!!\u0019¶d`Ø¹õ®"}
6111 +0h ines set_checker {"assignment":"hw-trees","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]}],"best_counts":true},"total":200000}
740 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[4],"published":true,"group":"exams"}}
2257 +0h eli pledge {"assignment":"hw-trees","files":[{"name":"work.txt","size":2,"digest":"È@\u000e§ #Çý\u001dvad\u00129àü\u000e Ô«Ð\u0005sNRôxV("}],"content":{"files":["11"]}}
7902 +0h eli submit {"assignment":"hw-loops","text":"10"}
5894 +0h tom set_marks {"assignment":"hw-trees","user":"eli","marks":[{"criterion":"works","points":400000},{"criterion":"style","levels":["part"]}]}
489 +0h bob submit {"assignment":"hw-trees","text":"2"}
9887 +0h ada submit {"assignment":"hw-trees","text":"5"}
6051 +0h fay submit {"assignment":"hw-loops","text":"0"}
3964 +0h robin lease_checks {"process":"runner","most":8}
9415 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
8865 +0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
1345 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
2144 +0h robin report_check {"report":{"score":110000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
3175 +0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
9135 +24h root advance {"disks_full":false}
5751 +0h eli pledge {"assignment":"hw-trees","files":[{"name":"work.txt","size":1,"digest":"\"óc9®0Xî¯\u0019¥)IÏ¹ë\nkôÂ\u001c\u0005¶\u0019\u001aä¡ÞK"}],"content":{"files":["7"]}}
6276 +0h fay submit {"assignment":"hw-trees","text":"14"}
7916 +0h robin lease_checks {"process":"runner","most":8}
9564 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
7672 +0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
3972 +0h ines set_rubric {"assignment":"hw-trees","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer"}
2677 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"days_off":{"weekend":[1]},"results":[{"label":"F","condition":"percent(final) < 40"},{"label":"{letter}"}],"show_points":true}}
