# repetition: undo restores (rerun_checks, Tests)
# Difference { cell: hw-lists/dee, old: Some(0 of 100, Tests 0, attempt 1, posted), new: Some(35 of 100, Tests 35, attempt 1, posted, frozen) }
1697 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
584 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework"}}
1917 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"©_2DçÜ¾YE\u0002_iç\b@¿\u0018 Mïr¼müÑ¯ë\u0016ë"},{"name":"public/tests.zip","size":3,"digest":"©_2DçÜ¾YE\u0002_iç\b@¿\u0018 Mïr¼müÑ¯ë\u0016ë"}],"directory":true}
4912 +0h ines put_chunk {"data":"800","digest":"©_2DçÜ¾YE\u0002_iç\b@¿\u0018 Mïr¼müÑ¯ë\u0016ë"}
3947 +0h ines put_chunk {"file_index":1,"data":"800","digest":"©_2DçÜ¾YE\u0002_iç\b@¿\u0018 Mïr¼müÑ¯ë\u0016ë"}
1962 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
8277 +0h dee submit {"assignment":"hw-lists","text":"16"}
5772 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"J£¬\u000f\u000fÖº\u000etâªnØµVvv«Ú\u0003Â<Ö÷Mâv¥RÅ"},{"name":"public/tests.zip","size":3,"digest":"J£¬\u000f\u000fÖº\u000etâªnØµVvv«Ú\u0003Â<Ö÷Mâv¥RÅ"}],"directory":true}
6330 +0h ines put_chunk {"data":"596","digest":"J£¬\u000f\u000fÖº\u000etâªnØµVvv«Ú\u0003Â<Ö÷Mâv¥RÅ"}
5951 +0h ines put_chunk {"file_index":1,"data":"596","digest":"J£¬\u000f\u000fÖº\u000etâªnØµVvv«Ú\u0003Â<Ö÷Mâv¥RÅ"}
4044 ~0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
6863 +0h ines rerun_checks {"assignment":"hw-lists","action":1,"reason":"fixed"}
7444 +24h root advance {}
9751 ~0h eli submit {"assignment":"hw-lists","text":"15"}
7649 ~24h root advance {}
6172 +0h ines set_checker {"assignment":"hw-lists"}
3235 +49h root advance {}
6718 +0h dee submit {"assignment":"hw-lists","text":"18"}
444 +0h ines begin_upload {"files":[{"name":"tests.zip","size":1,"digest":"æzE6%o\u001eÇIZ\u0014kTBú|\u000eÙ%\b&\nJ$O£\u001c|a"},{"name":"public/tests.zip","size":1,"digest":"æzE6%o\u001eÇIZ\u0014kTBú|\u000eÙ%\b&\nJ$O£\u001c|a"}],"directory":true}
6992 ~0h ines put_chunk {"data":"4","digest":"æzE6%o\u001eÇIZ\u0014kTBú|\u000eÙ%\b&\nJ$O£\u001c|a"}
1928 ~0h ines put_chunk {"file_index":1,"data":"4","digest":"æzE6%o\u001eÇIZ\u0014kTBú|\u000eÙ%\b&\nJ$O£\u001c|a"}
4451 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
3795 ~0h robin lease_checks {"process":"runner","most":8}
5750 +0h robin report_check {"report":{"score":70000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
2851 ~0h robin report_check {"report":{"score":200000,"max_score":200000,"tests":[{"name":"open","score":100000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
4737 ~0h robin report_check {"report":{"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
561 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788697800000,"submission_types":[1,2],"published":true,"group":"homework"}}
8067 ~0h ines rerun_checks {"assignment":"hw-lists","action":2,"reason":"fixed"}
