# secrecy: a reason given for somebody else (list_own_records.records.fields.text)
# (ada, decide_extension_request, Some((list_own_records.records.fields.text, a funeral became a wedding)))
8853 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
2540 +0h ines create_assignment {"slug":"survey","settings":{"title":"survey","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"team_set":"pairs"}}
1296 +49h root advance {}
7860 ~0h ines draw_teams {"team_set":"pairs","size":2}
6892 ~49h root advance {}
4140 +0h fay submit {"assignment":"survey","text":"2"}
4830 ~0h ines decide_extension_request {"accept":true,"reason":"in hospital"}
