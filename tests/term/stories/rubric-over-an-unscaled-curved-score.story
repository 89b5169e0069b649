# consent: a posted score falls only on purpose (set_rubric, Typed) [score]
# Difference { cell: hw-loops/bob, old: Some(92.5 of 50, Typed 122, attempt 1, posted), new: Some(135.9 of 90, Typed 189, attempt 1, posted) }
3845 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
3430 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
3422 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
3730 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework"}}
2602 +0h ines set_override {"assignment":"hw-loops","section":"A","settings":{"due":{"at_ms":1788229800000}},"reason":"in hospital"}
9720 +49h root advance {"disks_full":false}
3255 +0h bob submit {"assignment":"hw-loops","text":"8"}
1035 +0h tom set_grade {"assignment":"hw-loops","user":"bob","score":1170000}
9587 ~0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":500000,"due_at_ms":1788773460810,"submission_types":[1,2],"published":true,"group":"exams","late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}]}}}
8648 ~0h bob submit {"assignment":"hw-loops","text":"9"}
5590 ~0h ines change_grades {"assignment":"hw-loops","rule":{"add":50000,"users":["bob"]}}
2130 ~0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer"}
