# Conditions ignore the percentage, which a bonus has taken to 100 despite a retake of 80.
9726 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
6448 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
8763 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
988 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
5206 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
4344 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
5120 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
875 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"retakes","points_for_submitting":true,"team_set":"pairs"}}
3710 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[4],"published":true,"group":"exams"}}
4966 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"extra","points_for_submitting":true,"team_set":"pairs"}}
9041 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":4,"late_rule":{"working_days":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"passed","formula":"count(max(homework, min(retakes, 70)) >= 70)"}],"results":[{"label":"A","condition":"passed >= 2 and percent(final) >= 80"},{"label":"B","condition":"passed >= 1"},{"label":"F"}]}}
7155 +0h ines create_assignment {"slug":"timed","settings":{"title":"timed","points_possible":1000000,"due_at_ms":1788438600000,"lock_at_ms":1788438600000,"submission_types":[2],"post_manually":true,"published":true,"group":"exams","time_limit_seconds":91200}}
3106 +0h ines create_assignment {"slug":"exam-a","settings":{"title":"exam-a","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"exams","sections":["A"],"team_set":"pairs"}}
7878 +0h tom set_grade {"assignment":"challenge","user":"ada","score":800000}
3493 +0h ines set_grade {"assignment":"redo-loops","user":"bob","score":800000,"waive_late":true}
8691 +0h ines post_grades {"assignment":"timed","users":["ada"]}
