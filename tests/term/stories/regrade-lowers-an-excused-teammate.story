# A regrade lowers no excused teammate.
7763 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
9581 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
9996 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
2585 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
4161 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","sections":["B"],"team_set":"pairs"}}
2967 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[4],"published":true,"group":"exams"}}
4060 +49h root advance {}
7345 ~24h root advance {}
726 +0h ines set_team {"team_set":"pairs","team":"blue","members":["ada","fay"]}
9566 +49h root advance {}
9890 ~0h ines set_override {"assignment":"hw-lists","section":"B","settings":{"excused":true},"reason":"in hospital","lower":true}
6895 ~0h ines update_enrollment {"user":"fay","section":"A"}
6360 +0h ines set_override {"assignment":"hw-lists","section":"A","settings":{"due":{"at_ms":1788625800000}},"reason":"in hospital"}
14 +0h lia submit_for_student {"assignment":"hw-lists","user":"fay","text":"14","reason":"in hospital"}
2596 +0h ines set_grade {"assignment":"hw-lists","user":"fay","score":700000}
8380 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":4,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}]},"allowances":[{"name":"tokens","units":1}],"columns":[{"name":"passed","formula":"count(max(homework, min(retakes, 70)) >= 70)"}],"results":[{"label":"A","condition":"passed >= 2 and percent(final) >= 80"},{"label":"B","condition":"passed >= 1"},{"label":"F"}]}}
1662 ~0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":500000,"due_at_ms":1788611400000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","sections":["B"],"team_set":"pairs"}}
294 +0h ines change_grades {"assignment":"hw-lists","rule":{"highest":475000}}
