# forecast: the late warning (own cost)
# hw-lists/bob: (1, 200000) against (2, 0)
3288 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"working_days":true,"allowance":"late-days","paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
8145 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
9367 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
9893 +0h ines give_units {"user":"bob","allowance":"late-days","units":2}
1438 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","points_for_submitting":true}}
8473 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","team_set":"pairs"}}
1388 +6h root advance {}
4955 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"X+2)[\u0016Í\u0005Ù>~PQ\tA+l«D£KbñÄÆñøþ\u001c\u000e"},{"name":"public/tests.zip","size":3,"digest":"X+2)[\u0016Í\u0005Ù>~PQ\tA+l«D£KbñÄÆñøþ\u001c\u000e"}],"directory":true}
962 +0h ines put_chunk {"data":"425","digest":"X+2)[\u0016Í\u0005Ù>~PQ\tA+l«D£KbñÄÆñøþ\u001c\u000e"}
9582 +0h ines put_chunk {"file_index":1,"data":"425","digest":"X+2)[\u0016Í\u0005Ù>~PQ\tA+l«D£KbñÄÆñøþ\u001c\u000e"}
5816 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
3756 +0h bob submit {"assignment":"hw-lists","text":"11"}
6129 +24h root advance {}
5767 +0h cy submit {"assignment":"hw-lists","text":"2"}
7417 +0h robin lease_checks {"process":"runner","most":8}
5948 +0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
9939 +0h robin report_check {"report":{"score":100000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
417 +0h bob submit {"assignment":"hw-trees","text":"12"}
3207 +0h bob submit {"assignment":"hw-lists","text":"2"}
