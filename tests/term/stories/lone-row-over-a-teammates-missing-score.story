# consent: a posted score falls only on purpose (change_grades, Missing) [score]
# Difference { cell: hw-trees/bob, old: Some(50 of 100, Missing 50, attempt 0, posted), new: Some(30 of 100, Typed 30, attempt 0, posted) }
8762 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":5000,"late_days":1,"late_rule":{"allowance":"late-days","all_members_pay":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
6046 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
8964 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
4997 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
7553 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
9870 +49h root advance {"disks_full":true}
7730 +0h tom change_grades {"assignment":"hw-trees","csv":"student,score\nada,30\ncy,30\n"}
