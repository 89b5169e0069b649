# Only a waiver lifts Bob above the late cap. That raise must not lower Ada.
3410 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
4849 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
2675 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
1229 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
8205 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"exams","team_set":"pairs"}}
5744 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"extra","team_set":"pairs"}}
2067 +24h root advance {}
8478 +1h root advance {}
5712 +0h ines set_override {"assignment":"challenge","user":"bob","settings":{"due":{"at_ms":1788273000000}},"reason":"in hospital","lower":true}
9772 +0h ines update_assignment {"assignment":"challenge","settings":{"title":"challenge","points_possible":500000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"extra","points_for_submitting":true,"team_set":"pairs"},"lower":true}
9011 +0h ines submit_for_student {"assignment":"challenge","user":"bob","text":"10","submitted_at_ms":1788271200470,"reason":"in hospital"}
1125 +13h root advance {}
8712 +13h root advance {}
2757 +0h ines set_team {"team_set":"pairs","team":"green","members":["ada","bob"],"lower":true}
5662 +0h ada submit {"assignment":"challenge","text":"16"}
4282 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"latest_counts":true},"allowances":[{"name":"tokens","units":1}],"columns":[{"name":"score","formula":"if(excused(final), mean(homework), 0.5 * mean(homework) + 0.5 * final)"}]}}
9632 +0h lia set_grade {"assignment":"challenge","user":"bob","score":900000}
