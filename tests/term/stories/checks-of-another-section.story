# secrecy: another section's students (get_checker.counts.waiting)
# (lia, submit_for_student, Some((get_checker.counts.waiting, null became 1)))
9619 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
1609 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
7092 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"team_set":"pairs"}}
4176 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"hÓô\u0011QädÈè\u0011ÌL\\\u001c§}æÊóÎU\u0019HÃLØ"},{"name":"public/tests.zip","size":3,"digest":"hÓô\u0011QädÈè\u0011ÌL\\\u001c§}æÊóÎU\u0019HÃLØ"}],"directory":true}
2837 +0h ines put_chunk {"data":"116","digest":"hÓô\u0011QädÈè\u0011ÌL\\\u001c§}æÊóÎU\u0019HÃLØ"}
5214 +0h ines put_chunk {"file_index":1,"data":"116","digest":"hÓô\u0011QädÈè\u0011ÌL\\\u001c§}æÊóÎU\u0019HÃLØ"}
9502 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
1563 +0h tom submit_for_student {"assignment":"hw-loops","user":"dee","text":"17","reason":"in hospital"}
