# repetition: undo restores (rerun_checks, Tests)
# Difference { cell: hw-lists/ada, old: None, new: Some(20 of 100, Tests 20, attempt 1, posted) }
5761 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
8709 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
4521 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"group":"homework","team_set":"pairs"}}
9042 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"¢½\u001aÖ×ÅÖ¡\u0010Oç\u0011÷QMCøW¡\\¡\u0014\u0010I½'n!"},{"name":"public/tests.zip","size":3,"digest":"¢½\u001aÖ×ÅÖ¡\u0010Oç\u0011÷QMCøW¡\\¡\u0014\u0010I½'n!"}],"directory":true}
6475 +0h ines put_chunk {"data":"546","digest":"¢½\u001aÖ×ÅÖ¡\u0010Oç\u0011÷QMCøW¡\\¡\u0014\u0010I½'n!"}
8479 +0h ines put_chunk {"file_index":1,"data":"546","digest":"¢½\u001aÖ×ÅÖ¡\u0010Oç\u0011÷QMCøW¡\\¡\u0014\u0010I½'n!"}
6062 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
7435 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"},"lower":true}
5226 ~0h ada submit {"assignment":"hw-lists","text":"13"}
5076 +0h eli submit {"assignment":"hw-lists","text":"18"}
7549 ~0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"YÑ\u000e \u000f7*t*öðÀé÷ GÆÝA_û \u0014nÍ"},{"name":"public/tests.zip","size":3,"digest":"YÑ\u000e \u000f7*t*öðÀé÷ GÆÝA_û \u0014nÍ"}],"directory":true}
1339 ~0h ines put_chunk {"data":"290","digest":"YÑ\u000e \u000f7*t*öðÀé÷ GÆÝA_û \u0014nÍ"}
4830 ~0h ines put_chunk {"file_index":1,"data":"290","digest":"YÑ\u000e \u000f7*t*öðÀé÷ GÆÝA_û \u0014nÍ"}
9202 ~0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
9915 ~0h ines rerun_checks {"assignment":"hw-lists","action":1,"reason":"fixed"}
2820 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","dee","gus"]}
2916 +0h robin lease_checks {"process":"runner","most":8}
4801 ~0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
8866 +0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
2346 ~0h ines rerun_checks {"assignment":"hw-lists","action":2,"reason":"fixed"}
