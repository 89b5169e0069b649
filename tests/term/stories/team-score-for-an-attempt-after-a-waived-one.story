# absence: a student with an extension changes teams (set_team, submitted) [score]
# hw-loops/cy: (Some(Some(1788870600000)), Some(300000)) against (Some(Some(1788870600000)), Some(400000))
6103 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"tokens"},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
239 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000,"drop_lowest":1}}
9210 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
5580 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
232 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
4477 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}]}
6539 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
5321 +49h root advance {"disks_full":true}
1635 +24h root advance {"disks_full":false}
3585 +24h root advance {"disks_full":false}
8113 +24h root advance {"disks_full":false}
2825 +49h root advance {"disks_full":false}
4859 +0h dee submit {"assignment":"hw-loops","text":"9"}
7273 +0h tom set_marks {"assignment":"hw-loops","user":"dee","marks":[{"criterion":"works","levels":["full"]},{"criterion":"style","levels":["full"]}],"overall":{"adjustment":-50000,"waive_late":true}}
6361 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer","lower":true}
5954 +0h ines submit_for_student {"assignment":"hw-lists","user":"cy","text":"11","reason":"in hospital"}
3318 +0h cy pledge {"assignment":"hw-loops","files":[{"name":"work.txt","size":2,"digest":"È\u0002Weøvñ§NkxÎÕ<¸²¦Ój\u0005Ç\u0013:ø\u001c"}],"content":{"files":["13"]}}
4077 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"working_days":true,"allowance":"late-days","all_members_pay":true,"latest_counts":true},"team_set":"pairs"},"lower":true}
7008 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"closes_after_seconds":345600,"allowance":"late-days","unit_seconds":172800,"paid_is_on_time":true},"team_set":"pairs"}}
5400 +0h lia set_grade {"assignment":"hw-loops","user":"cy","score":400000}
5541 +0h ines update_assignment {"assignment":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[4],"post_manually":true,"published":true,"group":"exams","anonymous_grading":true},"lower":true}
