# repetition: undo restores (rerun_checks, Automatic)
# Difference { cell: hw-trees/gus, old: Some(100 of 100, Automatic 100, attempt 1, posted), new: Some(46.6667 of 100, Tests 46.6667, attempt 1, posted) }
1863 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
1824 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
8410 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
5736 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
7274 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"team_set":"pairs"}}
3761 +0h ines set_rubric {"assignment":"hw-trees","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}]}
6516 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"2u|1ñØ-MÛå©E±x-GûC;þÎ\u0000\u0013Z\nw¦£"},{"name":"public/tests.zip","size":3,"digest":"2u|1ñØ-MÛå©E±x-GûC;þÎ\u0000\u0013Z\nw¦£"}],"directory":true}
4683 +0h ines put_chunk {"data":"513","digest":"2u|1ñØ-MÛå©E±x-GûC;þÎ\u0000\u0013Z\nw¦£"}
6446 +0h ines put_chunk {"file_index":1,"data":"513","digest":"2u|1ñØ-MÛå©E±x-GûC;þÎ\u0000\u0013Z\nw¦£"}
954 +0h ines set_checker {"assignment":"hw-trees","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]}]},"total":200000}
9334 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"group":"exams","team_set":"pairs"}}
7912 +0h ines import_roster {"enrollments_csv":"course_id,user_id,role,section_id,status\ncs101,sis-gus,student,B,active\n"}
7900 ~0h ines set_rubric {"assignment":"hw-trees","reason":"fairer"}
4921 ~0h ines submit_for_student {"assignment":"hw-trees","user":"gus","text":"11","reason":"in hospital"}
4181 +0h robin lease_checks {"process":"runner","most":8}
8700 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
2078 +0h ines set_checker {"assignment":"hw-trees","settings":{"scores":2,"best_counts":true},"total":150000}
6043 ~0h ines rerun_checks {"assignment":"hw-trees","action":1,"reason":"fixed"}
3089 ~0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"closes_after_seconds":345600},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"passed","formula":"count(max(homework, min(retakes, 70)) >= 70)"}],"results":[{"label":"A","condition":"passed >= 2 and percent(final) >= 80"},{"label":"B","condition":"passed >= 1"},{"label":"F"}],"show_points":true}}
7250 ~0h robin lease_checks {"process":"runner","most":8}
5903 ~0h robin report_check {"report":{"score":70000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
4376 +0h dee submit {"assignment":"hw-trees","text":"7"}
367 +0h ines rerun_checks {"assignment":"hw-trees","action":2,"reason":"fixed"}
