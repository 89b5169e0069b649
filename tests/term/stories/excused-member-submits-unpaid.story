# equal-routes: a submission by the staff or a teammate (teammate, Typed)
# Difference { cell: hw-trees/bob, old: Some(99 of 100, Typed 100, attempt 1, posted), new: Some(100 of 100, Typed 100, attempt 0, posted) }
6213 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"allowance":"late-days","refuse_unpaid":true,"all_members_pay":true},"allowances":[{"name":"tokens","units":2}]}}
4648 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
4644 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
33 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
7841 +6h root advance {}
1423 +24h root advance {}
7754 +0h ines import_roster {"enrollments_csv":"course_id,user_id,role,section_id,status\ncs101,sis-bob,student,B,active\n"}
7068 +6h root advance {}
889 +24h root advance {}
8737 +24h root advance {}
5966 +0h ines set_override {"assignment":"hw-trees","section":"B","settings":{"excused":true},"reason":"in hospital"}
1059 +0h ines set_team {"team_set":"pairs","team":"red","members":["bob","cy"]}
5809 +24h root advance {}
7591 +13h root advance {}
1188 +0h bob submit {"assignment":"hw-trees","text":"11"}
