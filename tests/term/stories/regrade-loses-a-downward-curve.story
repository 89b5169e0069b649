# A lower raw score gives more because it loses a downward curve, and a warning says so.
9476 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":2,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"closes_after_seconds":345600,"allowance":"late-days","unit_seconds":172800},"allowances":[{"name":"tokens","units":2}]}}
4420 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
9460 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
666 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
5007 +6h root advance {}
7417 ~13h root advance {}
6724 ~49h root advance {}
2299 +0h ines submit_for_student {"assignment":"hw-lists","user":"ada","text":"0","submitted_at_ms":1788498000760,"reason":"in hospital"}
243 ~0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788093000000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"late-days","all_members_pay":true},"team_set":"pairs"},"lower":true}
3303 +0h ines change_grades {"assignment":"hw-lists","rule":{"highest":300000}}
8521 ~0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788093000000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}]},"team_set":"pairs"}}
