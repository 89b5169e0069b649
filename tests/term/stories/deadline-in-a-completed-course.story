# equal-routes: recalculating finds nothing to do (update_course, Missing)
# Difference { cell: hw-loops/ada, old: None, new: Some(50 of 100, Missing 50, attempt 0, posted) }
8037 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":5000,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}]},"allowances":[{"name":"tokens","units":2}]}}
9789 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000,"drop_lowest":1}}
2417 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework"}}
8108 ~49h root advance {}
2118 ~0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework"},"lower":true}
5442 +24h root advance {}
8886 ~0h ines update_course {"state":3}
4599 +24h root advance {}
6901 +0h ines update_course {"state":2}
