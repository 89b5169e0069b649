# equal-routes: recalculating finds nothing to do (set_team, Missing) [score]
# Difference { cell: hw-lists/bob, old: Some(0 of 100, Missing 0, attempt 0, posted), new: None }
6486 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}]},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
6799 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
5822 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
9750 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
165 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
2988 +0h ines import_roster {"enrollments_csv":"course_id,user_id,role,section_id,status\ncs101,sis-bob,student,A,inactive\n"}
148 +13h root advance {"disks_full":true}
3860 +24h root advance {"disks_full":false}
305 +24h root advance {"disks_full":false}
4944 +0h ada submit {"assignment":"hw-lists","text":"18"}
3669 +24h root advance {"disks_full":false}
3003 +13h root advance {"disks_full":false}
1452 +49h root advance {"disks_full":false}
160 +0h ines update_enrollment {"user":"bob","state":2,"lower":true}
7153 +24h root advance {"disks_full":false}
1498 +0h ines set_team {"team_set":"pairs","team":"green","members":["ada"],"lower":true}
