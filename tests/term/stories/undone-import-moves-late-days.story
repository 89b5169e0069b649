# repetition: undo restores (change_grades, Typed) [score]
# Difference { cell: hw-loops/cy, old: Some(55.5 of 100, Typed 55.5, attempt 1, posted), new: Some(44.4 of 100, Typed 55.5, attempt 1, posted) }
3607 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":4,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"late-days","unit_seconds":172800,"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
4351 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
8349 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
3424 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
8425 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework"}}
6519 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788352200000,"lock_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
6520 +6h root advance {"disks_full":true}
5562 +6h root advance {"leaderless_since_ms":1788285600330,"disks_full":false}
5387 +24h root advance {"disks_full":true}
7741 +24h root advance {"disks_full":true}
1265 +0h cy submit {"assignment":"hw-lists","text":"19"}
2929 +0h tom set_grade {"assignment":"hw-lists","user":"cy","score":700000,"only_this_student":true}
3887 +24h root advance {"disks_full":true}
5444 +0h ines create_assignment {"slug":"exam-a","settings":{"title":"exam-a","points_possible":1000000,"due_at_ms":1789173000000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"exams","points_for_submitting":true,"sections":["A"],"anonymous_grading":true,"team_set":"pairs"}}
8277 +24h root advance {"disks_full":true}
9697 +6h root advance {"disks_full":true}
8807 +0h ines submit_for_student {"assignment":"exam-a","user":"ada","text":"2","submitted_at_ms":1788670801220,"reason":"in hospital"}
7946 +13h root advance {"leaderless_since_ms":1788674401310,"disks_full":false}
2245 +0h cy submit {"assignment":"hw-loops","text":"1"}
7987 +0h ines give_feedback {"assignment":"hw-loops","students":[{"user":"cy","score":555000}]}
105 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"late-days","max_units":2,"all_members_pay":true,"paid_is_on_time":true},"team_set":"pairs"}}
3714 +0h ines post_grades {"assignment":"exam-a"}
8640 +0h tom change_grades {"assignment":"exam-a","csv":"student,score\ncy,30\n","raw_scores":true}
