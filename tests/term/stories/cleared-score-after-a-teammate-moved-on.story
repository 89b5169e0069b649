# Clearing bob's own score must not bring back the rubric scores that ada kept from before she left the team.
9200 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
6184 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
9475 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
3260 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788438600000,"lock_at_ms":1788697800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","team_set":"pairs"}}
9399 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}]}
7239 +0h ada submit {"assignment":"hw-lists","text":"4"}
4174 +0h ines import_teams {"team_set":"pairs","csv":"team,login_id\ngreen,ada\n"}
4558 +0h ines set_marks {"assignment":"hw-lists","user":"bob","marks":[{"criterion":"works","points":150000},{"criterion":"style","levels":["full"]}],"overall":{"adjustment":-50000,"waive_late":true}}
4172 +0h ada submit {"assignment":"hw-lists","text":"18"}
4427 +0h ines set_marks {"assignment":"hw-lists","user":"ada","marks":[{"criterion":"works","levels":["part"]},{"criterion":"style","levels":["part"]}]}
6397 +0h tom set_marks {"assignment":"hw-lists","user":"bob","marks":[{"criterion":"works","levels":["full"]},{"criterion":"style","levels":["part"]}]}
4736 +0h ines set_grade {"assignment":"hw-lists","user":"bob","score":300000,"only_this_student":true}
5062 +0h tom change_grades {"assignment":"hw-lists","clear":{"users":["bob"]}}
