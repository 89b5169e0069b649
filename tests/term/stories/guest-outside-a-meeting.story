# secrecy: an unposted score (list_attempts.attempts.late_days)
# (ada, set_grade, Some((list_attempts.attempts.late_days, 1 became null)))
4117 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"tokens"},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
5806 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
8853 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
8181 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","team_set":"pairs"}}
1296 +49h root advance {}
9031 ~0h ines submit_for_student {"assignment":"hw-lists","user":"ada","text":"1","reason":"in hospital"}
1595 +0h ines change_grades {"assignment":"hw-lists","csv":"student,score\nada,30\nbob,30\n"}
6062 ~0h ada submit {"assignment":"hw-lists","text":"8"}
4985 +0h ines set_grade {"assignment":"hw-lists","user":"ada","score":310000,"only_this_student":true}
