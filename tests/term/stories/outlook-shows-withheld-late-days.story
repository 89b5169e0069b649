# secrecy: who wrote anonymous work (explain_course_grade.outlook.to)
# (tom, submit, Some((explain_course_grade.outlook.to, 24 became 25)))
4465 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
6902 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
69 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
3584 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true,"team_set":"pairs"}}
7065 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":4,"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"allowance":"late-days","all_members_pay":true,"paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}]},"lower":true}
898 +24h root advance {}
7949 +49h root advance {}
2160 +0h fay submit {"assignment":"hw-lists","text":"6"}
