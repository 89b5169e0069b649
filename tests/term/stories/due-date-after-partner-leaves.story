# absence: a change of teams leaves earlier work alone (set_team, submitted)
# hw-loops/bob: (Some(Some(1788352200000)), None) against (None, None)
5510 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000,"drop_lowest":1}}
765 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
3020 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
1002 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
1810 +0h ines set_override {"assignment":"hw-loops","section":"B","settings":{"due":{}},"reason":"in hospital"}
9728 +24h root advance {}
9966 +0h ines import_roster {"enrollments_csv":"course_id,user_id,role,section_id,status\ncs101,sis-ada,student,B,inactive\n"}
8641 +24h root advance {}
1413 +0h bob submit {"assignment":"hw-loops","text":"11"}
6922 +0h ines import_roster {"enrollments_csv":"course_id,user_id,role,section_id,status\ncs101,sis-ada,student,B,active\n"}
1846 +0h ada submit {"assignment":"hw-loops","text":"10"}
6107 +0h ines choose_attempt {"assignment":"hw-loops","attempt":1,"user":"bob","reason":"wrong file"}
1140 +0h ines postpone_dates {"assignments":["hw-loops"],"section":"A","seconds":86400,"reason":"in hospital"}
7016 +0h ines set_team {"team_set":"pairs","team":"green","members":["ada"]}
