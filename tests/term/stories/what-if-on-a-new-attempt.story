# forecast: a what-if (total)
# (Some(333), Some(0), [WhatIfScore { assignment_slug: hw-lists, score: Some(100000) }], [Difference { cell: hw-lists/eli, old: Some(80 of 100, Typed 110, attempt 1, posted, frozen), new: Some(0 of 100, Typed 40, attempt 2, posted, own) }])
8606 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"tokens","all_members_pay":true},"allowances":[{"name":"tokens","units":2}]}}
3854 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
5538 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
7650 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework"}}
466 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788366600000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"tokens","latest_counts":true}}}
7806 +13h root advance {}
4421 +24h root advance {}
218 +49h root advance {}
9142 +49h root advance {}
5296 +0h tom submit_for_student {"assignment":"hw-lists","user":"eli","text":"18","submitted_at_ms":1788732001020,"reason":"in hospital"}
7055 +0h tom set_grade {"assignment":"hw-lists","user":"eli","score":1100000}
343 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":100,"interval":1,"floor":5000},"late_days":2,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"closes_after_seconds":345600,"allowance":"tokens","all_members_pay":true},"allowances":[{"name":"tokens","units":1}],"columns":[{"name":"improved","formula":"sum(max(homework, retakes))"},{"name":"score","formula":"improved / 3"}]}}
2574 +0h eli submit {"assignment":"hw-lists","text":"12"}
