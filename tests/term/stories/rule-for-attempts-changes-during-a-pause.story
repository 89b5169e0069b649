# repetition: the size of batches changes nothing (set_checker with a pause, frozen Tests)
# Difference { cell: hw-lists/fay, old: Some(8.5 of 10, Tests 8.5, attempt 1, posted, frozen), new: Some(0 of 10, Tests 0, attempt 2, posted) }
5399 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}]},"allowances":[{"name":"tokens","units":2}]}}
5413 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
4940 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
8697 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
3007 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
801 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
2324 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"Ù+4Y?G\u00008liÊdO¡K)¤¶c|d"},{"name":"public/tests.zip","size":3,"digest":"Ù+4Y?G\u00008liÊdO¡K)¤¶c|d"}],"directory":true}
5876 +0h ines put_chunk {"data":"625","digest":"Ù+4Y?G\u00008liÊdO¡K)¤¶c|d"}
3225 +0h ines put_chunk {"file_index":1,"data":"625","digest":"Ù+4Y?G\u00008liÊdO¡K)¤¶c|d"}
2140 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":1},"total":200000}
9346 +49h root advance {}
6465 +0h bob submit {"assignment":"hw-lists","text":"5"}
1665 ~0h cy submit {"assignment":"hw-lists","text":"18"}
6137 +13h root advance {}
1532 ~24h root advance {}
6552 +1h root advance {}
7817 ~1h root advance {}
4221 ~24h root advance {}
1577 ~49h root advance {}
5366 +24h root advance {}
8121 +24h root advance {}
6305 ~0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":100000,"due_at_ms":1789302600000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"latest_counts":true},"team_set":"pairs"}}
5920 +6h root advance {}
7175 +0h ada submit {"assignment":"hw-lists","text":"17"}
7608 +13h root advance {}
9169 ~0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"/_÷#æEÍþÿ=xìÏ÷ûpóÍ\u000eÑ­\u000emñ-ÄQ£Ç"},{"name":"public/tests.zip","size":3,"digest":"/_÷#æEÍþÿ=xìÏ÷ûpóÍ\u000eÑ­\u000emñ-ÄQ£Ç"}],"directory":true}
531 +0h ines put_chunk {"data":"415","digest":"/_÷#æEÍþÿ=xìÏ÷ûpóÍ\u000eÑ­\u000emñ-ÄQ£Ç"}
6909 +0h ines put_chunk {"file_index":1,"data":"415","digest":"/_÷#æEÍþÿ=xìÏ÷ûpóÍ\u000eÑ­\u000emñ-ÄQ£Ç"}
5110 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
5728 ~0h ines submit_for_student {"assignment":"hw-lists","user":"dee","text":"12","submitted_at_ms":1789020001230,"reason":"in hospital"}
2734 ~0h robin lease_checks {"process":"runner","most":8}
3310 +0h robin report_check {"report":{"score":70000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
3190 ~0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
5744 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
7880 ~0h robin report_check {"report":{"score":200000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
4370 ~0h ines draw_teams {"team_set":"pairs","size":2}
9205 +13h root advance {}
847 ~0h lia submit_for_student {"assignment":"hw-lists","user":"ada","text":"3","reason":"in hospital"}
9555 ~0h eli pledge {"assignment":"hw-lists","files":[{"name":"work.txt","size":2,"digest":"#áÑ\u0002\u0014èl\u000eî\":\u000fýÁ£¢ãGLfáÛAáãJGÄo"}],"content":{"files":["19"]}}
5136 ~0h eli submit {"assignment":"hw-lists","text":"6"}
222 +0h robin lease_checks {"process":"runner","most":8}
4904 ~0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
9205 ~0h robin report_check {"report":{"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
7076 ~0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"Ê©ÂÂ«I q\u0012Qf¶çi\u0001u\u0013§ç\u0005l°ÿà\u001f²X)"},{"name":"public/tests.zip","size":3,"digest":"Ê©ÂÂ«I q\u0012Qf¶çi\u0001u\u0013§ç\u0005l°ÿà\u001f²X)"}],"directory":true}
9154 ~0h ines put_chunk {"data":"925","digest":"Ê©ÂÂ«I q\u0012Qf¶çi\u0001u\u0013§ç\u0005l°ÿà\u001f²X)"}
1572 +0h ines put_chunk {"file_index":1,"data":"925","digest":"Ê©ÂÂ«I q\u0012Qf¶çi\u0001u\u0013§ç\u0005l°ÿà\u001f²X)"}
6342 ~0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
