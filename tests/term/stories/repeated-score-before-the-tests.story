# equal-routes: two steps in the other order (give_feedback and report_check, Typed)
9748 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000,"drop_lowest":1}}
9018 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","points_for_submitting":true}}
5220 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"åJ|sÉËÛÇXp'F\u0007a}\u0013UNþ\u00043\u0011Ñ#"},{"name":"public/tests.zip","size":3,"digest":"åJ|sÉËÛÇXp'F\u0007a}\u0013UNþ\u00043\u0011Ñ#"}],"directory":true}
5223 +0h ines put_chunk {"data":"722","digest":"åJ|sÉËÛÇXp'F\u0007a}\u0013UNþ\u00043\u0011Ñ#"}
7120 +0h ines put_chunk {"file_index":1,"data":"722","digest":"åJ|sÉËÛÇXp'F\u0007a}\u0013UNþ\u00043\u0011Ñ#"}
7759 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
6876 +24h root advance {}
5098 +0h tom submit_for_student {"assignment":"hw-lists","user":"ada","text":"6","submitted_at_ms":1788346800240,"reason":"in hospital"}
4470 +0h robin lease_checks {"process":"runner","most":8}
865 +0h robin report_check {"report":{"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
4371 +0h ines give_feedback {"assignment":"hw-lists","students":[{"user":"ada","score":1000000}]}
