# consent: a posted score falls only on purpose (update_grading_policy, frozen Typed) [score]
# Difference { cell: hw-lists/ada, old: Some(131 of 100, Typed 131, attempt 1, posted, frozen), new: Some(121 of 100, Typed 131, attempt 1, posted) }
3182 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
7531 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"group":"homework","anonymous_grading":true}}
8535 +13h root advance {"disks_full":true}
9328 +13h root advance {"disks_full":false}
8669 +24h root advance {"disks_full":false}
1810 +6h root advance {"disks_full":false}
2543 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1300000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true}}
1351 +49h root advance {"disks_full":false}
2156 ~0h ada pledge {"assignment":"hw-lists","files":[{"name":"work.txt","size":3,"digest":"ïuWZÂKe=>\u001ae\u0013Ð8\u0017}dìiC\fS®}¢[@û"}]}
5823 +0h ada put_chunk {"data":"345","digest":"ïuWZÂKe=>\u001ae\u0013Ð8\u0017}dìiC\fS®}¢[@û"}
7564 +0h ada submit {"assignment":"hw-lists","pledge_id":"latest"}
9041 ~0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1300000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","points_for_submitting":true,"anonymous_grading":true}}
451 +0h ines post_grades {"assignment":"hw-lists"}
8295 ~0h lia set_grade {"assignment":"hw-lists","user":"ada","score":1310000}
8451 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"closes_after_seconds":345600,"allowance":"tokens","all_members_pay":true},"allowances":[{"name":"tokens","units":3}]}}
2117 ~0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788179400000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true}}
8553 ~0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":100,"interval":1,"floor":5000},"missing_percent":0,"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"allowance":"late-days","all_members_pay":true,"paid_is_on_time":true},"allowances":[{"name":"tokens","units":3}]}}
