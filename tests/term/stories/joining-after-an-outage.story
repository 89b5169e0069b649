# equal-routes: recalculating finds nothing to do (advance, Missing) [score]
# Difference { cell: hw-loops/gus, old: Some(50 of 100, Missing 50, attempt 0, posted), new: None }
2715 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":5000,"late_days":2,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"working_days":true,"allowance":"tokens"},"allowances":[{"name":"tokens","units":2}]}}
105 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
93 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
8270 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
5702 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
9192 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
429 +24h root advance {}
7280 ~0h ada submit {"assignment":"hw-loops","text":"18"}
2358 +0h dee submit {"assignment":"hw-loops","text":"10"}
4434 ~24h root advance {}
9139 +0h eli submit {"assignment":"hw-loops","text":"0"}
3348 ~0h fay submit {"assignment":"hw-loops","text":"17"}
648 +49h root advance {"leaderless_since_ms":1788548401540}
7306 +0h ines import_roster {"enrollments_csv":"course_id,user_id,role,section_id,status\ncs101,sis-gus,student,A,active\n"}
6691 ~49h root advance {}
