# A formula weights the homework by position, so a former student's what-if needs the new assignment's place.
3896 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000,"drop_lowest":1}}
3969 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
8360 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
365 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"group":"homework","team_set":"pairs"}}
2570 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
2097 +0h ines import_roster {"enrollments_csv":"course_id,user_id,role,section_id,status\ncs101,sis-dee,student,B,deleted\n"}
8982 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":2500,"interval":2},"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"tokens"},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"weighted","formula":"sum(homework * [0.2, 0.3, 0.5])"},{"name":"score","formula":"weighted"}]}}
1563 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1200000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
