# round-trip: settings (set_rubric, Rubric) [score]
# Difference { cell: hw-trees/dee, old: Some(0 of 100, Rubric 0, attempt 1), new: None }
7438 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
1920 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
3540 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"group":"homework","team_set":"pairs"}}
8568 +0h ines set_rubric {"assignment":"hw-trees","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}]}
8789 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"!ó÷[q-­§ÊûÆ¡'N\u0019¾~ñÚv+úÁ åê{ü"},{"name":"public/tests.zip","size":3,"digest":"!ó÷[q-­§ÊûÆ¡'N\u0019¾~ñÚv+úÁ åê{ü"}],"directory":true}
6658 +0h ines put_chunk {"data":"118","digest":"!ó÷[q-­§ÊûÆ¡'N\u0019¾~ñÚv+úÁ åê{ü"}
9591 +0h ines put_chunk {"file_index":1,"data":"118","digest":"!ó÷[q-­§ÊûÆ¡'N\u0019¾~ñÚv+úÁ åê{ü"}
7057 +0h ines set_checker {"assignment":"hw-trees","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]}]},"total":200000}
3131 +0h ines update_assignment {"assignment":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"},"lower":true}
9832 +0h dee submit {"assignment":"hw-trees","text":"2"}
8620 +0h robin lease_checks {"process":"runner","most":8}
8097 ~0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
2460 ~0h ines set_rubric {"assignment":"hw-trees","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}]}],"reason":"fairer"}
5257 ~0h ines set_rubric {"assignment":"hw-trees","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer"}
1827 +0h ines post_grades {"assignment":"hw-trees","hide":true}
2772 +0h ines update_assignment {"assignment":"hw-trees","settings":{"title":"hw-trees","points_possible":800000,"due_at_ms":1788579000000,"submission_types":[1,2],"group":"homework","team_set":"pairs"}}
