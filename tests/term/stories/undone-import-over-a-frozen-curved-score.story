# repetition: undo restores (change_grades, frozen Typed) [score]
# Difference { cell: hw-loops/eli, old: Some(40 of 100, Typed 80, attempt 2, posted, frozen), new: Some(37.5 of 100, Typed 77.5, attempt 2, posted, frozen) }
539 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
3244 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
5924 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
5845 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
2121 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
1155 +0h ines give_units {"user":"bob","allowance":"late-days","units":2}
7888 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
6299 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
4030 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"group":"homework","team_set":"pairs"}}
9473 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[4],"published":true,"group":"exams"}}
7002 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"extra"}}
3880 +24h root advance {"disks_full":true}
4992 +49h root advance {"disks_full":true}
752 +0h tom set_grade {"assignment":"hw-loops","user":"cy","score":300000,"only_this_student":true}
3868 +0h cy submit {"assignment":"hw-loops","text":"4"}
9673 +1h root advance {"disks_full":false}
4778 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"tokens","unit_seconds":172800,"all_members_pay":true,"paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"results":[{"label":"fail","condition":"percent(final) < 40"},{"label":"pass"}],"show_points":true},"lower":true}
4973 +0h ines change_grades {"assignment":"hw-loops","rule":{"add":50000,"skip_zeros":true,"except_users":["ada"]}}
1663 +0h ines change_grades {"assignment":"hw-loops","rule":{"add":50000,"skip_zeros":true,"again":true}}
3187 +1h root advance {"disks_full":false}
4430 +24h root advance {"disks_full":false}
4427 +24h root advance {"disks_full":false}
2304 +0h ines draw_teams {"team_set":"pairs","size":2}
532 +0h eli submit {"assignment":"hw-loops","text":"0"}
8805 +0h ines change_grades {"assignment":"hw-loops","rule":{"highest":300000,"skip_zeros":true}}
1821 +0h eli submit {"assignment":"hw-lists","text":"0"}
8316 +24h root advance {"disks_full":false}
8558 +49h root advance {"disks_full":false}
8437 +0h fay pledge {"assignment":"hw-loops","files":[{"name":"work.txt","size":1,"digest":"\u0002nØ,Oÿ\rÃÈMÉlùà\u0005xR-_|\u0016\u0018\bÞ \u0017EÖk"}],"content":{"files":["9"]}}
5752 +0h ines set_grade {"assignment":"hw-loops","user":"fay","score":800000,"keep_curve":true}
9614 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"working_days":true,"allowance":"late-days","unit_seconds":172800,"paid_is_on_time":true},"allowances":[{"name":"tokens","units":1}],"days_off":{"weekend":[5]},"results":[{"label":"{letter}","condition":"percent(final) >= 40"},{"label":"F"}],"show_points":true}}
8607 +0h ines change_grades {"assignment":"hw-loops","csv":"student,score\nada,30\neli,30\n","raw_scores":true}
5150 +0h ines change_grades {"assignment":"challenge","csv":"student,score\nada,55.5\nbob,55.5\nfay,55.5\n","raw_scores":true,"keep_curve":true}
7384 +0h ines change_grades {"undo":"1"}
