# equal-routes: two steps in the other order (update_assignment_group and update_grading_policy, frozen Rubric) [score]
# Difference { cell: hw-loops/ada, old: Some(127.5 of 150, Rubric 135, attempt 2, posted, frozen, own), new: Some(120 of 150, Rubric 135, attempt 2, posted, frozen, own) }
2886 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
7413 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
2354 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
9865 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788611400000,"lock_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
2340 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788611400000,"lock_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
8340 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"group":"homework","anonymous_grading":true}}
1504 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[4],"published":true,"group":"exams"}}
2603 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","cy","fay"]}
1106 +49h root advance {"disks_full":true}
3389 +24h root advance {"disks_full":false}
4134 +0h cy submit {"assignment":"hw-loops","text":"11"}
5190 +0h tom give_feedback {"assignment":"hw-loops","students":[{"user":"cy","score":1100000}]}
9799 +0h ines set_team {"team_set":"pairs","team":"green","members":["ada","bob","dee","eli","fay"],"lower":true}
7592 +24h root advance {"disks_full":false}
3059 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}],"reason":"fairer","lower":true}
8848 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":2500,"interval":2},"late_rule":{"latest_counts":true,"extensions":{"automatic_seconds":172800}},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"weighted","formula":"sum(homework * [0.2, 0.3, 0.5])"},{"name":"score","formula":"weighted"}]}}
6467 +0h ines give_feedback {"assignment":"hw-loops","students":[{"user":"ada","score":950000}]}
9123 +0h dee submit {"assignment":"hw-loops","text":"3"}
1888 +0h lia set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"works","levels":["full"]},{"criterion":"style","points":400000}]}
3009 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"extensions":{"automatic_seconds":172800}},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"score","formula":"if(excused(final), mean(homework), 0.5 * mean(homework) + 0.5 * final)"}]},"lower":true}
7628 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}],"reason":"fairer"}
1800 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"working_days":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"score","formula":"if(excused(final), mean(homework), 0.5 * mean(homework) + 0.5 * final)"}]},"lower":true}
9910 +0h ines update_assignment_group {"group":"homework","settings":{"name":"homework","late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"working_days":true,"extensions":{"automatic_seconds":172800}}},"lower":true}
