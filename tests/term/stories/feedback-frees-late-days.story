# preview: uploaded feedback (upload, unlisted score)
# Difference { cell: hw-trees/cy, old: Some(90 of 100, Automatic 100, attempt 1, posted), new: Some(100 of 100, Automatic 100, attempt 1, posted) }
2838 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"late-days","paid_is_on_time":true,"latest_counts":true,"extensions":{"automatic_seconds":172800,"allowance":"tokens"}},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
8790 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000,"drop_lowest":1}}
193 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
2553 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":2000}}
3053 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
658 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788611400000,"lock_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework"}}
2117 +24h root advance {}
8562 +13h root advance {}
9746 +24h root advance {}
3677 +0h cy submit {"assignment":"hw-loops","text":"5"}
9113 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":2000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
5264 +0h tom set_grade {"assignment":"hw-loops","user":"cy","score":2200000}
2743 +0h ines update_assignment {"assignment":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788438600000,"lock_at_ms":1788579000000,"submission_types":[1,2],"published":true,"group":"labs","points_for_submitting":true},"lower":true}
7310 +0h cy submit {"assignment":"hw-loops","text":"7"}
2709 +0h ines submit_for_student {"assignment":"hw-trees","user":"cy","text":"1","reason":"in hospital"}
3825 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"tokens","max_units":2,"all_members_pay":true,"paid_is_on_time":true},"allowances":[{"name":"tokens","units":3}],"columns":[{"name":"earned","formula":"sum(homework) + sum(exams)"},{"name":"score","formula":"100 * earned / (sum(possible(homework)) + sum(possible(exams)))"}],"show_points":true}}
5630 +0h ines give_feedback {"assignment":"hw-loops","students":[{"user":"cy","score":2200000}]}
