# absence: moving after a deadline (update_enrollment, Some(Missing))
# (hw-loops/gus, [None, Some(0 of 100, Missing 0, attempt 0, posted)]): (None, false) against (Some(0), false)
9811 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}]},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
3782 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
5988 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
4617 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
7882 +0h ines postpone_dates {"assignments":["hw-loops"],"section":"A","seconds":259200,"reason":"in hospital"}
2069 +24h root advance {}
4411 +0h ines import_roster {"enrollments_csv":"course_id,user_id,role,section_id,status\ncs101,sis-gus,student,B,active\n"}
5580 +49h root advance {}
