# forecast: a what-if (total)
# (Some(3800), Some(4000), [WhatIfScore { assignment_slug: hw-lists, score: Some(360000) }], [Difference { cell: hw-loops/ada, old: Some(80 of 100, Attendance 80, attempt 0, posted), new: Some(40 of 100, Typed 40, attempt 0, posted, own) }, Difference { cell: hw-lists/ada, old: None, new: Some(40 of 100, Typed 40, attempt 1, posted, own) }])
115 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"working_days":true,"allowance":"tokens"},"allowances":[{"name":"tokens","units":2}]}}
7494 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
5159 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
5566 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework"}}
737 +1h root advance {}
8011 +24h root advance {}
7188 +0h ines open_room_code {"assignment":"hw-loops","score":800000}
4574 +0h ada check_in {"code":"hw-loops"}
4529 +0h dee set_grade {"assignment":"final","user":"eli","attempt":1}
