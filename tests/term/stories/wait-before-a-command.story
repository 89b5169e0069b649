# The copies that the laws make must see the wait too.
1 +0h ines update_grading_policy {"policy":{"late_days":0,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days"}}}
2 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true}}
3 +26h ada submit {"assignment":"hw-loops","text":"7"}
