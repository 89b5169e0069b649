# forecast: a what-if (total) [no score]
# (Some(10000), Some(2775), [], [Difference { cell: final/ada, old: Some(27.75 of 100, Typed 27.75, attempt 1, posted, waived, own), new: Some(27.75 of 100, Typed 100, attempt 2, posted, own) }])
1610 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
4664 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
5600 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
4793 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"exams","team_set":"pairs"}}
27 +0h ines update_assignment {"assignment":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"exams","late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"allowance":"late-days","max_units":2,"paid_is_on_time":true,"earn_back":{"percent":5000,"within_seconds":605700}},"team_set":"pairs"}}
6500 +49h root advance {"disks_full":false}
9907 +0h bob submit {"assignment":"final","text":"17"}
7938 +0h tom set_grade {"assignment":"final","user":"bob","score":1000000,"keep_curve":true}
8658 +0h ada submit {"assignment":"final","text":"6"}
7624 +0h ines change_grades {"assignment":"final","csv":"student,score\nada,27.75\n"}
