# Lia assists only in Ada's section. The last two steps are for the checks of extra credit and of latecomers.
1 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":10000}}
2 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
3 +0h ines create_team_set {"name":"pairs"}
4 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","dee"]}
5 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
6 +24h ada submit {"assignment":"hw-lists","text":"7"}
7 +0h lia set_grade {"assignment":"hw-lists","user":"ada","score":900000}
8 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":100000,"submission_types":[4],"published":true,"group":"extra"}}
9 +0h ines open_room_code {"assignment":"challenge"}
