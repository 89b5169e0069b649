# forecast: the late warning (own cost) [no score]
# hw-lists/bob: (3, 500000) against (4, 400000)
3205 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":4,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days"},"allowances":[{"name":"tokens","units":2}]}}
9279 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
8593 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
2756 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"æî\tÏ.à¢Cá3[¬Ð6ÐÅ£¤ÇÄ\u0012\u001f\u0001ª¼"},{"name":"public/tests.zip","size":3,"digest":"æî\tÏ.à¢Cá3[¬Ð6ÐÅ£¤ÇÄ\u0012\u001f\u0001ª¼"}],"directory":true}
5836 +0h ines put_chunk {"data":"933","digest":"æî\tÏ.à¢Cá3[¬Ð6ÐÅ£¤ÇÄ\u0012\u001f\u0001ª¼"}
4235 +0h ines put_chunk {"file_index":1,"data":"933","digest":"æî\tÏ.à¢Cá3[¬Ð6ÐÅ£¤ÇÄ\u0012\u001f\u0001ª¼"}
8187 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
5002 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework"}}
7095 +24h root advance {}
1305 +13h root advance {}
836 +0h lia submit_for_student {"assignment":"hw-lists","user":"bob","text":"18","submitted_at_ms":1788314400720,"reason":"in hospital"}
7886 ~49h root advance {}
4770 +24h root advance {}
1972 +13h root advance {}
9013 +0h robin lease_checks {"process":"runner","most":8}
7728 ~0h robin report_check {"report":{"score":100000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
215 +0h ines submit_for_student {"assignment":"hw-lists","user":"bob","text":"19","submitted_at_ms":1788624001350,"reason":"in hospital"}
5935 ~49h root advance {}
6615 +0h ines set_checker {"assignment":"hw-lists"}
9918 ~0h bob submit {"assignment":"hw-trees","text":"7"}
3353 +0h bob submit {"assignment":"hw-lists","text":"6"}
