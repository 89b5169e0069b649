# Undoing the rerun brings back Eli's points for submitting, which keep the curve.
4242 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
5173 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
9565 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"team_set":"pairs"}}
5587 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"\u0015ôh/£¶ bn!i\u0016!]6:­¾\u001eê£B+VÏWÍ"},{"name":"public/tests.zip","size":3,"digest":"\u0015ôh/£¶ bn!i\u0016!]6:­¾\u001eê£B+VÏWÍ"}],"directory":true}
2761 +0h ines put_chunk {"data":"201","digest":"\u0015ôh/£¶ bn!i\u0016!]6:­¾\u001eê£B+VÏWÍ"}
9704 +0h ines put_chunk {"file_index":1,"data":"201","digest":"\u0015ôh/£¶ bn!i\u0016!]6:­¾\u001eê£B+VÏWÍ"}
5231 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
8611 ~0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","fay"],"lower":true}
552 +49h root advance {}
8257 +0h ines submit_for_student {"assignment":"hw-lists","user":"eli","text":"17","submitted_at_ms":1788422400480,"reason":"in hospital"}
563 ~0h cy submit {"assignment":"hw-lists","text":"16"}
579 ~0h robin lease_checks {"process":"runner","most":8}
4525 ~0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
8653 ~0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"6¼U[¦kg=Æ¨w¾|U¬$ã{;\u0001fPN÷\u001dyÃàÏ"},{"name":"public/tests.zip","size":3,"digest":"6¼U[¦kg=Æ¨w¾|U¬$ã{;\u0001fPN÷\u001dyÃàÏ"}],"directory":true}
9843 +0h ines put_chunk {"data":"505","digest":"6¼U[¦kg=Æ¨w¾|U¬$ã{;\u0001fPN÷\u001dyÃàÏ"}
6366 ~0h ines put_chunk {"file_index":1,"data":"505","digest":"6¼U[¦kg=Æ¨w¾|U¬$ã{;\u0001fPN÷\u001dyÃàÏ"}
5261 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
9419 ~0h ines rerun_checks {"assignment":"hw-lists","action":1,"reason":"fixed"}
7194 +0h ines change_grades {"assignment":"hw-lists","rule":{"missing":400000}}
6859 ~0h robin lease_checks {"process":"runner","most":8}
7650 +0h robin report_check {"report":{"score":110000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
5602 +0h robin report_check {"report":{"score":110000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
5376 ~0h ines rerun_checks {"assignment":"hw-lists","action":2,"reason":"fixed"}
3060 +0h ines change_grades {"assignment":"hw-lists","rule":{"mean":555000}}
866 ~0h ines rerun_checks {"assignment":"hw-lists","action":4,"reason":"fixed"}
