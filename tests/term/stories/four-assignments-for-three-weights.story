# neutral-change: publishing ungraded work changes no sum (weighted)
# The group has four assignments for three weights. Unpublishing one gives its weight to another.
2803 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
1863 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
2560 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
5674 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
7702 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
5467 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788438600000,"lock_at_ms":1788697800000,"submission_types":[1,2],"published":true,"group":"homework"}}
4654 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[4],"published":true,"group":"exams"}}
3093 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"working_days":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"weighted","formula":"sum(homework * [0.2, 0.3, 0.5])"},{"name":"score","formula":"weighted"}]}}
7364 +0h tom change_grades {"assignment":"final","csv":"student,score\nada,110\n"}
395 +0h ines update_assignment {"assignment":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788179400000,"submission_types":[4],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}]}},"lower":true}
3414 +0h tom set_grade {"assignment":"hw-lists","user":"eli","score":80000}
2646 +0h bob submit {"assignment":"hw-lists","text":"10"}
