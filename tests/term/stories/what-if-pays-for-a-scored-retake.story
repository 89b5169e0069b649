# forecast: a what-if (total)
# (Some(7667), Some(8000), [WhatIfScore { assignment_slug: hw-lists, score: Some(750000) }], [Difference { cell: hw-loops/cy, old: Some(20 of 50, Rubric 20, attempt 0, posted), new: Some(40 of 50, TypedTotal 40, attempt 0, posted, own) }, Difference { cell: hw-lists/cy, old: None, new: Some(80 of 100, Typed 80, attempt 1, posted, own) }])
5650 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":4,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"late-days"},"allowances":[{"name":"tokens","units":2}]}}
4089 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
9763 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true}}
8875 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework"}}
7046 ~24h root advance {}
3977 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"tokens","latest_counts":true}}}
7866 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer"}
1527 +13h root advance {}
5845 ~0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":500000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"retake":{"allowance":"tokens","units":1}}}
1304 +24h root advance {}
3233 ~13h root advance {"leaderless_since_ms":1788483600800}
2464 ~0h lia set_marks {"assignment":"hw-loops","user":"cy","marks":[{"criterion":"works","levels":["part"]}]}
2498 ~0h cy submit {"assignment":"final","text":"18"}

