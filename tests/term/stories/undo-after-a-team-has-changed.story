# repetition: undo restores (change_grades, facts)
# Difference { cell: hw-loops/bob, old: Some(110 of 100, Typed 110, attempt 0, posted, own), new: Some(110 of 100, Typed 110, attempt 0, posted) }
7872 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":1,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"tokens","max_units":2},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
7438 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
7751 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
1639 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
9215 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"lock_at_ms":1788611400000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true,"team_set":"pairs"}}
5926 +24h root advance {}
7453 +24h root advance {}
2604 +0h ines post_grades {"assignment":"hw-loops"}
3667 +0h lia change_grades {"assignment":"hw-loops","csv":"student,score\nbob,110\ncy,110\n"}
2775 +0h ines set_team {"team_set":"pairs","team":"green","members":["ada"],"lower":true}
7487 +0h ines change_grades {"assignment":"hw-loops","csv":"student,score\nbob,55.5\ndee,55.5\nfay,55.5\n"}
