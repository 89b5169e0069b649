# forecast: a what-if (total) [no score]
# (Some(4000), Some(8000), [], [Difference { cell: hw-loops/ada, old: None, new: Some(80 of 100, Typed 40, attempt 2, posted, own) }])
6459 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"earn_back":{"percent":5000,"within_seconds":605700}},"allowances":[{"name":"tokens","units":2}]}}
2943 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
6725 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework"}}
7453 +24h root advance {"disks_full":true}
2807 ~0h ada submit {"assignment":"hw-loops","text":"1"}
44 +1h root advance {"disks_full":true}
6590 ~0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer"}
9648 ~0h ines set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"works","points":400000}]}
5289 +0h ada submit {"assignment":"hw-loops","text":"7"}
1892 ~0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}],"reason":"fairer","lower":true}
1366 ~0h ada save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
