# repetition: undo restores (change_grades, frozen Tests)
# Difference { cell: hw-lists/cy, old: Some(85 of 100, Tests 85, attempt 1, frozen), new: Some(50 of 100, Tests 70, attempt 2) }
8884 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
5273 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
3723 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
7406 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788352200000,"lock_at_ms":1788611400000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","points_for_submitting":true,"team_set":"pairs"}}
9223 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"\tÂ\u0001\u0006«é°(\u000f><Q³Øïqv\u001dÝõñ.Î\\%©"},{"name":"public/tests.zip","size":3,"digest":"\tÂ\u0001\u0006«é°(\u000f><Q³Øïqv\u001dÝõñ.Î\\%©"}],"directory":true}
7225 +0h ines put_chunk {"data":"531","digest":"\tÂ\u0001\u0006«é°(\u000f><Q³Øïqv\u001dÝõñ.Î\\%©"}
1925 +0h ines put_chunk {"file_index":1,"data":"531","digest":"\tÂ\u0001\u0006«é°(\u000f><Q³Øïqv\u001dÝõñ.Î\\%©"}
746 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
5718 +0h cy pledge {"assignment":"hw-lists","files":[{"name":"work.txt","size":3,"digest":"º±¥¬å©´î-óh'\n7c\u0001$D&a¥]Ö\bFîp$n"}]}
2156 +0h cy put_chunk {"data":"946","digest":"º±¥¬å©´î-óh'\n7c\u0001$D&a¥]Ö\bFîp$n"}
3368 +0h cy submit {"assignment":"hw-lists","pledge_id":"latest"}
6138 +0h ines import_teams {"team_set":"pairs","csv":"team,login_id\nblue,bob\n"}
8027 +49h root advance {}
5632 +0h robin lease_checks {"process":"runner","most":8}
6669 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
997 +0h bob submit {"assignment":"hw-lists","text":"19"}
8906 +0h robin lease_checks {"process":"runner","most":8}
2547 +0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
2353 +0h ines post_grades {"assignment":"hw-lists"}
3863 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"days_off":{"weekend":[2]}}}
7811 +0h ines post_grades {"assignment":"hw-lists","hide":true}
5817 +0h ines change_grades {"assignment":"hw-lists","rule":{"add":20000}}
