# bounds: an attempt that is no better spends no units (balance) [no score]
# (hw-loops/eli, 0 of 100, Tests 85, attempt 2, posted, 0 of 100, Tests 85, attempt 3, posted, [1, 3], [0, 3])
8221 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000,"drop_lowest":1}}
6459 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":4000}}
6502 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
7110 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
6834 +0h ines begin_upload {"files":[{"name":"tests.zip","size":2,"digest":"fÇî(û\u0017 @^ú\u0003lS.(*ü±ÎG]¨Å\u0018^f"},{"name":"public/tests.zip","size":2,"digest":"fÇî(û\u0017 @^ú\u0003lS.(*ü±ÎG]¨Å\u0018^f"}],"directory":true}
6484 +0h ines put_chunk {"data":"88","digest":"fÇî(û\u0017 @^ú\u0003lS.(*ü±ÎG]¨Å\u0018^f"}
329 +0h ines put_chunk {"file_index":1,"data":"88","digest":"fÇî(û\u0017 @^ú\u0003lS.(*ü±ÎG]¨Å\u0018^f"}
8618 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2,"results_per_day":1},"total":200000}
9994 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
794 +6h root advance {"disks_full":true}
2225 +24h root advance {"disks_full":false}
9045 +24h root advance {"disks_full":false}
4812 +13h root advance {"disks_full":false}
3548 +49h root advance {"disks_full":false}
6790 +13h root advance {"disks_full":false}
8690 +24h root advance {"leaderless_since_ms":1788771601460,"disks_full":false}
9488 +49h root advance {"disks_full":true}
8392 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":2500,"interval":2},"late_days":1,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"late-days"},"allowances":[{"name":"tokens","units":3}],"results":[{"label":"A","condition":"min(homework) >= 80 and sum(exams) >= 90"},{"label":"C","condition":"mean(homework) >= 40"},{"label":"F"}]}}
1342 +24h root advance {"disks_full":false}
3224 +0h eli submit {"assignment":"hw-trees","text":"13"}
3739 +0h tom submit_for_student {"assignment":"hw-loops","user":"eli","text":"17","submitted_at_ms":1789059602110,"reason":"in hospital"}
501 +0h robin lease_checks {"process":"runner","most":8}
8849 +0h robin report_check {"failure":"the results are cut off","unreadable":true}
4465 +0h eli submit {"assignment":"hw-loops","text":"0"}
7614 +0h robin lease_checks {"process":"runner","most":8}
753 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
