# equal-routes: recalculating finds nothing to do (change_grades, frozen TypedTotal)
# Difference { cell: hw-loops/ada, old: Some(42 of 90, TypedTotal 52, attempt 2, posted, frozen), new: Some(47.5 of 90, TypedTotal 52, attempt 2, posted) }
276 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000,"drop_lowest":1}}
1238 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
9274 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
2883 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"lock_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
3901 +0h ada submit {"assignment":"hw-loops","text":"6"}
8880 +24h root advance {"leaderless_since_ms":1788310800290}
3923 +6h root advance {}
2854 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer"}
1872 +0h bob submit {"assignment":"hw-loops","text":"7"}
3609 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":1000,"interval":2},"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
2248 +0h tom set_marks {"assignment":"hw-loops","user":"bob","marks":[{"criterion":"works","levels":["full"]},{"criterion":"style","levels":["full"]}]}
7681 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
7399 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer"}
4333 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":2500,"interval":2},"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}]},"allowances":[{"name":"tokens","units":2}]},"lower":true}
5008 +0h ines change_grades {"assignment":"hw-loops","rule":{"add":20000}}
