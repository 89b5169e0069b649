# repetition: undo restores (rerun_checks, frozen Tests)
# Difference { cell: hw-lists/cy, old: Some(73.3333 of 100, Tests 73.3333, attempt 3, posted, frozen), new: Some(70 of 100, Tests 70, attempt 2, posted) }
5647 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
2744 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":4000}}
7999 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
5169 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","team_set":"pairs"}}
4889 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","team_set":"pairs"}}
8855 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"±lx\u0017\u001cI\n?z^[Þ»; ôOØÙa±V¸Ñ\u000fìº\u0018Ã\u0006)"},{"name":"public/tests.zip","size":3,"digest":"±lx\u0017\u001cI\n?z^[Þ»; ôOØÙa±V¸Ñ\u000fìº\u0018Ã\u0006)"}],"directory":true}
5039 +0h ines put_chunk {"data":"963","digest":"±lx\u0017\u001cI\n?z^[Þ»; ôOØÙa±V¸Ñ\u000fìº\u0018Ã\u0006)"}
3552 +0h ines put_chunk {"file_index":1,"data":"963","digest":"±lx\u0017\u001cI\n?z^[Þ»; ôOØÙa±V¸Ñ\u000fìº\u0018Ã\u0006)"}
5657 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
640 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[4],"post_manually":true,"published":true,"group":"exams"}}
2915 +0h ines put_chunk {"data":"425","digest":"X+2)[\u0016Í\u0005Ù>~PQ\tA+l«D£KbñÄÆñøþ\u001c\u000e"}
7749 +0h ines put_chunk {"file_index":1,"data":"425","digest":"X+2)[\u0016Í\u0005Ù>~PQ\tA+l«D£KbñÄÆñøþ\u001c\u000e"}
6437 +0h ines rerun_checks {"assignment":"hw-loops","action":1,"reason":"fixed"}
9246 +13h root advance {}
3804 +0h ines draw_teams {"team_set":"pairs","size":2}
3675 +0h cy submit {"assignment":"hw-lists","text":"10"}
8836 +0h fay submit {"assignment":"hw-lists","text":"3"}
3374 +0h eli submit {"assignment":"hw-lists","text":"10"}
6226 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"\u0018ÌÖ¶ô¬6P\u000bÊ6874ás\u0010Ì¹-\u0011Õ¨} çMõe"},{"name":"public/tests.zip","size":3,"digest":"\u0018ÌÖ¶ô¬6P\u000bÊ6874ás\u0010Ì¹-\u0011Õ¨} çMõe"}],"directory":true}
4795 +0h ines put_chunk {"data":"331","digest":"\u0018ÌÖ¶ô¬6P\u000bÊ6874ás\u0010Ì¹-\u0011Õ¨} çMõe"}
4090 +0h ines put_chunk {"file_index":1,"data":"331","digest":"\u0018ÌÖ¶ô¬6P\u000bÊ6874ás\u0010Ì¹-\u0011Õ¨} çMõe"}
7759 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
537 +0h ines rerun_checks {"assignment":"hw-lists","action":1,"reason":"fixed"}
3026 +24h root advance {}
7761 +0h ada submit {"assignment":"hw-lists","text":"9"}
6281 +0h ada submit {"assignment":"hw-loops","text":"16"}
3662 +0h robin lease_checks {"process":"runner","most":8}
4662 +0h robin report_check {"report":{"score":70000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
8574 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
7055 +0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
4344 +0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
8103 +0h robin report_check {"report":{"score":80000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
1075 +0h robin report_check {"report":{"score":100000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
3671 +0h ines set_checker {"assignment":"hw-lists","settings":{"scores":2,"results_per_day":1,"best_counts":true},"total":150000}
7510 +0h cy submit {"assignment":"hw-lists","text":"5"}
7634 +0h robin lease_checks {"process":"runner","most":8}
5914 +0h robin report_check {"report":{"score":110000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
4162 +0h ines post_grades {"assignment":"hw-lists"}
9065 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"working_days":true},"allowances":[{"name":"tokens","units":2}],"results":[{"label":"F","condition":"percent(final) < 40"},{"label":"{letter}"}],"show_points":true}}
3332 +0h ines rerun_checks {"assignment":"hw-lists","action":2,"reason":"fixed"}
