# Undoing a rerun keeps a later late rule, also for a student who has left.
6071 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000,"drop_lowest":1}}
1931 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
4124 +0h ines begin_upload {"files":[{"name":"tests.zip","size":2,"digest":"}ÚÈbÄ\u0019\náéÆ'½c×\bYü ÁÎxo/ü¶ïÑð"},{"name":"public/tests.zip","size":2,"digest":"}ÚÈbÄ\u0019\náéÆ'½c×\bYü ÁÎxo/ü¶ïÑð"}],"directory":true}
7297 +0h ines put_chunk {"data":"78","digest":"}ÚÈbÄ\u0019\náéÆ'½c×\bYü ÁÎxo/ü¶ïÑð"}
2821 +0h ines put_chunk {"file_index":1,"data":"78","digest":"}ÚÈbÄ\u0019\náéÆ'½c×\bYü ÁÎxo/ü¶ïÑð"}
2247 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
6411 +1h root advance {}
6048 ~0h bob submit {"assignment":"hw-loops","text":"5"}
5402 ~0h robin lease_checks {"process":"runner","most":8}
657 ~0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
5120 +0h ines change_grades {"assignment":"hw-loops","rule":{"highest":95000}}
2393 +0h ines update_enrollment {"user":"bob","state":4,"reason":"in hospital","lower":true}
3559 ~0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"A\u001a\u000e>¥Ûª|î¦\u000e\u001cÕÒÓ\b\u0002~p\u001cÙÀ\u0018#¼Ì"},{"name":"public/tests.zip","size":3,"digest":"A\u001a\u000e>¥Ûª|î¦\u000e\u001cÕÒÓ\b\u0002~p\u001cÙÀ\u0018#¼Ì"}],"directory":true}
4511 +0h ines put_chunk {"data":"525","digest":"A\u001a\u000e>¥Ûª|î¦\u000e\u001cÕÒÓ\b\u0002~p\u001cÙÀ\u0018#¼Ì"}
6650 ~0h ines put_chunk {"file_index":1,"data":"525","digest":"A\u001a\u000e>¥Ûª|î¦\u000e\u001cÕÒÓ\b\u0002~p\u001cÙÀ\u0018#¼Ì"}
5791 ~0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":1},"total":200000}
8248 ~0h ines rerun_checks {"assignment":"hw-loops","action":1,"reason":"fixed"}
2180 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"allowance":"late-days","max_units":2,"paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"top","formula":"sum(best(2, homework))"},{"name":"score","formula":"top / 4 + percent(final) / 2"}]},"lower":true}
825 +0h robin lease_checks {"process":"runner","most":8}
3848 +0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
1906 +0h ines rerun_checks {"assignment":"hw-loops","action":2,"reason":"fixed"}
