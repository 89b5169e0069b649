# repetition: undoing a rerun keeps a later late rule (score)
1 +0h ines update_grading_policy {"policy":{"late_rule":{"steps":[{"deduct":1000,"every_seconds":864000}]}}}
1 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true}}
8855 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"±lx\u0017\u001cI\n?z^[Þ»; ôOØÙa±V¸Ñ\u000fìº\u0018Ã\u0006)"},{"name":"public/tests.zip","size":3,"digest":"±lx\u0017\u001cI\n?z^[Þ»; ôOØÙa±V¸Ñ\u000fìº\u0018Ã\u0006)"}],"directory":true}
5039 +0h ines put_chunk {"data":"963","digest":"±lx\u0017\u001cI\n?z^[Þ»; ôOØÙa±V¸Ñ\u000fìº\u0018Ã\u0006)"}
3552 +0h ines put_chunk {"file_index":1,"data":"963","digest":"±lx\u0017\u001cI\n?z^[Þ»; ôOØÙa±V¸Ñ\u000fìº\u0018Ã\u0006)"}
5657 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
1 +49h root advance {}
1 +49h root advance {}
1 +0h cy submit {"assignment":"hw-lists","text":"10"}
1 +0h robin lease_checks {"process":"runner","most":8}
1 +0h robin report_check {"report":{"score":160000,"max_score":200000,"tests":[{"name":"open","score":160000,"max_score":200000,"visibility":1}]}}
6226 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"\u0018ÌÖ¶ô¬6P\u000bÊ6874ás\u0010Ì¹-\u0011Õ¨} çMõe"},{"name":"public/tests.zip","size":3,"digest":"\u0018ÌÖ¶ô¬6P\u000bÊ6874ás\u0010Ì¹-\u0011Õ¨} çMõe"}],"directory":true}
4795 +0h ines put_chunk {"data":"331","digest":"\u0018ÌÖ¶ô¬6P\u000bÊ6874ás\u0010Ì¹-\u0011Õ¨} çMõe"}
4090 +0h ines put_chunk {"file_index":1,"data":"331","digest":"\u0018ÌÖ¶ô¬6P\u000bÊ6874ás\u0010Ì¹-\u0011Õ¨} çMõe"}
7759 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
1 +0h ines rerun_checks {"assignment":"hw-lists","action":1,"reason":"fixed"}
1 +0h robin lease_checks {"process":"runner","most":8}
1 +0h robin report_check {"report":{"score":180000,"max_score":200000,"tests":[{"name":"open","score":180000,"max_score":200000,"visibility":1}]}}
1 +0h ines rerun_checks {"assignment":"hw-lists","action":2,"reason":"fixed"}
