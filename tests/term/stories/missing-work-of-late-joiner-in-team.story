# absence: leaving and returning (change_grades, Some(Missing)) [score]
# (hw-loops/gus, [Some(0 of 100, Missing 0, attempt 0), None]): (Some(0), false) against (None, false)
9811 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
6500 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
156 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
879 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","team_set":"pairs"}}
5983 +0h ada submit {"assignment":"hw-loops","text":"2"}
7354 +13h root advance {}
2958 +24h root advance {}
3023 +0h ines enroll {"user":"gus","type":1,"section":"A"}
5016 +49h root advance {}
1519 +0h ines set_team {"team_set":"pairs","team":"red","members":["bob","gus"]}
7769 +13h root advance {}
2670 +0h ines change_grades {"assignment":"hw-loops","rule":{"missing":0}}
