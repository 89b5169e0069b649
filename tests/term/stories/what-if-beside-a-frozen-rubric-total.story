# forecast: a what-if (total) [no score]
# (Some(3200), Some(4000), [WhatIfScore { assignment_slug: hw-lists, score: Some(320000) }], [Difference { cell: survey/dee, old: Some(55 of 100, Rubric 55, attempt 1, posted, frozen), new: Some(40 of 100, TypedTotal 40, attempt 1, posted, own) }, Difference { cell: hw-lists/dee, old: None, new: Some(40 of 100, Typed 40, attempt 1, posted, frozen, own) }])
4198 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
1076 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
4420 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true,"team_set":"pairs"}}
6961 +0h ines create_assignment {"slug":"survey","settings":{"title":"survey","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"team_set":"pairs"}}
5020 +24h root advance {"disks_full":true}
4518 +49h root advance {"disks_full":true}
5339 +6h root advance {"disks_full":false}
7273 +6h root advance {"disks_full":false}
5098 +0h ines set_override {"assignment":"hw-lists","user":"dee","settings":{"due":{"at_ms":1788831000000}},"reason":"in hospital","lower":true}
2692 +13h root advance {"disks_full":false}
3589 +49h root advance {"disks_full":false}
8416 +0h ines give_units {"user":"dee","allowance":"late-days","units":1,"reason":"in hospital"}
1032 +0h ines update_assignment {"assignment":"survey","settings":{"title":"survey","points_possible":1200000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"team_set":"pairs"},"lower":true}
4889 +0h dee submit {"assignment":"survey","text":"13"}
1028 +0h ines set_rubric {"assignment":"survey","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer","lower":true}
6178 +0h tom set_marks {"assignment":"survey","user":"dee","marks":[{"criterion":"works","levels":["part"]},{"criterion":"style","points":350000},{"criterion":"docs","levels":["part"]}]}
6461 +13h root advance {"disks_full":true}
2094 +0h ines set_rubric {"assignment":"survey","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer","lower":true}
73 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":100,"interval":1,"floor":5000},"late_days":1,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"late-days","all_members_pay":true},"allowances":[{"name":"tokens","units":2}]}}
6111 +0h ines update_assignment {"assignment":"survey","settings":{"title":"survey","points_possible":1000000,"due_at_ms":1788453000000,"submission_types":[1,2],"published":true,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"allowance":"late-days","paid_is_on_time":true},"team_set":"pairs"},"lower":true}
9249 +0h ines set_marks {"assignment":"final","user":"dee"}
