# Lia hosts Dee from section B, and is warned before she takes Dee's posted check-in away.
6108 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs"}}
6015 +0h ines create_assignment {"slug":"meeting","settings":{"title":"meeting","points_possible":1000000,"submission_types":[5],"published":true,"group":"labs"}}
2412 +0h ines open_room_code {"assignment":"meeting","section":"A"}
8787 +0h dee check_in {"code":"meeting"}
3359 +0h lia mark_attendance {"assignment":"meeting","users":["dee"],"presence":2}
