# forecast: a what-if (total)
# (Some(6636), Some(7045), [WhatIfScore { assignment_slug: hw-loops, score: Some(650000) }], [Difference { cell: hw-loops/dee, old: Some(37.75 of 100, Typed 37.75, attempt 1, posted, frozen, own), new: Some(70 of 100, Typed 80, attempt 2, posted, own) }, Difference { cell: hw-lists/dee, old: None, new: Some(7.5 of 10, Typed 8, attempt 1, posted, own) }])
6754 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":4,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"tokens","paid_is_on_time":true,"extensions":{"automatic_seconds":172800}},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
3367 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
292 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
3940 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
4716 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
124 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework"}}
4134 +13h root advance {}
9575 +6h root advance {}
540 +49h root advance {}
313 +24h root advance {}
3431 +6h root advance {}
8675 +1h root advance {"leaderless_since_ms":1788616800490}
3644 +0h dee submit {"assignment":"hw-loops","text":"6"}
7190 +0h tom change_grades {"assignment":"hw-loops","csv":"student,score\ndee,27.75\n"}
5599 +0h ines set_override {"assignment":"hw-loops","user":"ada","settings":{"due":{"at_ms":1788881400000},"excused":true},"reason":"in hospital"}
9088 +0h ines import_teams {"team_set":"pairs","csv":"team,login_id\nblue,ada\n"}
8494 +1h root advance {}
8136 +0h ines set_team {"team_set":"pairs","team":"green","members":["ada","bob","dee","eli"]}
5129 +0h ines set_override {"assignment":"hw-loops","user":"ada","settings":{},"reason":"in hospital","lower":true}
5133 +0h bob submit {"assignment":"hw-loops","text":"4"}
2650 +0h ines submit_for_student {"assignment":"hw-lists","user":"dee","text":"17","submitted_at_ms":1788620400880,"reason":"in hospital"}
1769 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":100000,"due_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"homework"},"lower":true}

