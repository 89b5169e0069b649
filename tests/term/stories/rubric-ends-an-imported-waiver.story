# An import waived Bob's lateness. Completing the rubric must not bring the deduction back.
5781 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
7693 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
4666 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788438600000,"lock_at_ms":1788697800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
5674 +0h ines enroll {"user":"gus","type":1,"section":"A"}
6975 +49h root advance {}
9683 +49h root advance {}
6976 +0h bob submit {"assignment":"hw-lists","text":"6"}
2663 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}],"reason":"fairer"}
7301 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":2500,"interval":2},"missing_percent":0,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"results":[{"label":"A","condition":"points >= 350"},{"label":"C","condition":"points >= 200"},{"label":"F"}]}}
7619 +0h ines set_grade {"assignment":"hw-lists","user":"bob","score":475000}
2698 +0h tom change_grades {"assignment":"hw-lists","csv":"student,score\nbob,27.75\nfay,27.75\ngus,27.75\n"}
2004 +0h ines set_marks {"assignment":"hw-lists","user":"bob","marks":[{"criterion":"works","levels":["full"]}]}
