# consent: a higher score lowers nobody (typed, own frozen Typed) [score]
# (hw-lists/ada, 28.5 of 50, Typed 30, attempt 1, posted, frozen, Difference { cell: hw-lists/ada, old: Some(28.5 of 50, Typed 30, attempt 1, posted, frozen), new: Some(23.5 of 50, Typed 31, attempt 1, posted, frozen, own) })
7075 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":4,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"tokens","paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
3374 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
5703 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework"}}
5176 +6h root advance {"disks_full":true}
8168 +24h root advance {"disks_full":true}
624 +24h root advance {"disks_full":false}
7755 +24h root advance {"disks_full":false}
9851 +24h root advance {"disks_full":false}
6381 +0h ada submit {"assignment":"hw-lists","text":"19"}
7066 +0h tom set_grade {"assignment":"hw-lists","user":"ada","score":300000}
6491 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":100000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"latest_counts":true}}}
8280 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":100000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework"}}
5060 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":500000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework"}}
2225 +0h cy submit {"assignment":"challenge","text":"19"}
