# preview: only a surprise gets a warning (change_grades) [no score]
# (survey/ada, Lowered, Some(65 of 100, Typed 65, attempt 1, own), None)
6547 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
2836 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
746 +0h ines create_assignment {"slug":"survey","settings":{"title":"survey","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"team_set":"pairs"}}
3937 +0h bob submit {"assignment":"survey","text":"0"}
7468 ~0h ines set_grade {"assignment":"survey","user":"ada","attempt":1,"only_this_student":true}
3578 +0h ada request_regrade {"assignment":"survey","body":"Please look again."}
5861 +0h ines decide_regrade {"number":1,"grant":true,"body":"Yes.","score":650000}
690 +0h ines post_grades {"assignment":"survey","users":["ada"],"hide":true}
9139 ~0h ines change_grades {"assignment":"survey","clear":{"users":["ada"]}}
