# absence: a student with an extension changes teams (set_team, submitted)
# hw-trees/eli: (Some(Some(1788525000000)), None) against (None, None)
5425 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
9974 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
3520 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
7453 ~0h ines set_override {"assignment":"hw-trees","user":"eli","settings":{"due":{"at_ms":1788114600000}},"reason":"in hospital","lower":true}
9869 ~0h ada submit {"assignment":"hw-trees","text":"0"}
9714 +24h root advance {}
6039 ~0h ines import_roster {"enrollments_csv":"course_id,user_id,role,section_id,status\ncs101,sis-gus,student,B,active\n"}
7721 ~0h ines set_team {"team_set":"pairs","team":"red","members":["ada","eli","gus"],"lower":true}
4903 +49h root advance {}
3284 ~0h eli submit {"assignment":"hw-trees","text":"1"}
4359 +0h ines postpone_dates {"assignments":["hw-trees"],"section":"B","seconds":259200,"reason":"in hospital"}
3307 +0h ada submit {"assignment":"hw-trees","text":"13"}
7167 +0h ines set_grade {"assignment":"hw-loops","user":"ada","waive_late":true}
