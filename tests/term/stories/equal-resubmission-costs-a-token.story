# bounds: an attempt that is no better spends no units (balance) [no score]
# (hw-trees/eli, 55 of 100, Tests 55, attempt 1, posted, 55 of 100, Tests 55, attempt 2, posted, [4, 2], [4, 1])
2459 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
9831 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
5158 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
5779 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
1821 +0h ines begin_upload {"files":[{"name":"tests.zip","size":2,"digest":"j{cuÊ\u001fm`Àùø¡w­ÌHÈÖ!\u0001Ï©çÛ±Y; =h"},{"name":"public/tests.zip","size":2,"digest":"j{cuÊ\u001fm`Àùø¡w­ÌHÈÖ!\u0001Ï©çÛ±Y; =h"}],"directory":true}
1090 +0h ines put_chunk {"data":"24","digest":"j{cuÊ\u001fm`Àùø¡w­ÌHÈÖ!\u0001Ï©çÛ±Y; =h"}
5545 +0h ines put_chunk {"file_index":1,"data":"24","digest":"j{cuÊ\u001fm`Àùø¡w­ÌHÈÖ!\u0001Ï©çÛ±Y; =h"}
9753 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2,"results_per_day":1},"total":200000}
5710 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework"}}
4381 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"ï*9´JÿÓ«\u0000.\u001cKãbH\u0007Ã´VeJºÅ]MçJ¼"},{"name":"public/tests.zip","size":3,"digest":"ï*9´JÿÓ«\u0000.\u001cKãbH\u0007Ã´VeJºÅ]MçJ¼"}],"directory":true}
1031 +0h ines put_chunk {"data":"432","digest":"ï*9´JÿÓ«\u0000.\u001cKãbH\u0007Ã´VeJºÅ]MçJ¼"}
5476 +0h ines put_chunk {"file_index":1,"data":"432","digest":"ï*9´JÿÓ«\u0000.\u001cKãbH\u0007Ã´VeJºÅ]MçJ¼"}
4823 +0h ines set_checker {"assignment":"hw-trees","settings":{"upload_id":"latest","scores":2},"total":200000}
8148 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"exams","team_set":"pairs"}}
3023 +0h ines submit_for_student {"assignment":"hw-trees","user":"eli","text":"18","reason":"in hospital"}
2511 +0h eli submit {"assignment":"hw-loops","text":"13"}
2570 +0h eli submit {"assignment":"hw-loops","text":"11"}
897 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":4,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"late-days","all_members_pay":true,"earn_back":{"percent":5000,"within_seconds":605700,"allowance":"tokens"}},"allowances":[{"name":"tokens","units":2}],"results":[{"label":"F","condition":"percent(final) < 40"},{"label":"{letter}"}]},"lower":true}
8109 +0h robin lease_checks {"process":"runner","most":8}
6257 +0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
3575 +0h robin report_check {"report":{"score":100000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
3159 +0h robin report_check {"report":{"score":110000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
