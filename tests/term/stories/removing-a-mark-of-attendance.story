# Without the mark, Bob has the points for submitting, which no person gave.
1288 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000,"drop_lowest":1}}
7846 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
2415 +0h lia mark_attendance {"assignment":"hw-loops","users":["bob"],"presence":1}
33 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788712200000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"late-days"}},"lower":true}
2080 +0h bob submit {"assignment":"hw-loops","text":"12"}
942 +0h tom mark_attendance {"assignment":"hw-loops","users":["bob"],"section":"B"}
