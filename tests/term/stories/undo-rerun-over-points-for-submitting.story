# repetition: undo restores (rerun_checks, Automatic)
# Difference { cell: hw-loops/dee, old: Some(100 of 100, Automatic 100, attempt 2, posted), new: Some(85 of 100, Tests 85, attempt 1, posted) }
6381 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"late-days","all_members_pay":true},"allowances":[{"name":"tokens","units":2}]}}
9337 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
9709 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true}}
5091 +0h ines begin_upload {"files":[{"name":"tests.zip","size":2,"digest":"ñ\u0006T\u0012ò\u00060-eUÌ.²sh{GJl÷ÌÙmÐþ\u0010Í½óÏ"},{"name":"public/tests.zip","size":2,"digest":"ñ\u0006T\u0012ò\u00060-eUÌ.²sh{GJl÷ÌÙmÐþ\u0010Í½óÏ"}],"directory":true}
234 +0h ines put_chunk {"data":"40","digest":"ñ\u0006T\u0012ò\u00060-eUÌ.²sh{GJl÷ÌÙmÐþ\u0010Í½óÏ"}
2281 +0h ines put_chunk {"file_index":1,"data":"40","digest":"ñ\u0006T\u0012ò\u00060-eUÌ.²sh{GJl÷ÌÙmÐþ\u0010Í½óÏ"}
3548 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2},"total":200000}
5756 +0h ines set_checker {"assignment":"hw-loops","settings":{"scores":1},"total":250000}
5576 +0h dee submit {"assignment":"hw-loops","text":"1"}
2129 +0h dee submit {"assignment":"hw-loops","text":"4"}
4675 ~0h robin lease_checks {"process":"runner","most":8}
1680 +0h robin report_check {"report":{"score":70000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
6011 ~0h robin report_check {"report":{"score":80000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
553 ~0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"!À\u0001ÐöcÁeé¿Õ-E*\\MÐåv}ùS¥R!(c\\"},{"name":"public/tests.zip","size":3,"digest":"!À\u0001ÐöcÁeé¿Õ-E*\\MÐåv}ùS¥R!(c\\"}],"directory":true}
6851 ~0h ines put_chunk {"data":"485","digest":"!À\u0001ÐöcÁeé¿Õ-E*\\MÐåv}ùS¥R!(c\\"}
7314 +0h ines put_chunk {"file_index":1,"data":"485","digest":"!À\u0001ÐöcÁeé¿Õ-E*\\MÐåv}ùS¥R!(c\\"}
3447 ~0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
2249 ~0h ines rerun_checks {"assignment":"hw-loops","action":1,"reason":"fixed"}
6245 +6h root advance {}
7281 +0h robin lease_checks {"process":"runner","most":8}
8603 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
768 ~0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
7294 ~24h root advance {}
1052 +0h ines rerun_checks {"assignment":"hw-loops","action":2,"reason":"fixed"}
