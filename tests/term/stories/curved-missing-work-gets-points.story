# absence: leaving and returning (update_assignment, Some(Missing))
# (hw-lists/fay, [Some(5 of 100, Missing 5, attempt 0, posted), Some(0 of 100, Missing 0, attempt 0, posted)]): (Some(50000), false) against (Some(0), false)
3750 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":4,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"working_days":true,"allowance":"late-days","paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
6430 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
3865 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework"}}
5756 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework"}}
6212 +6h root advance {}
6578 +24h root advance {}
9153 ~0h ines change_grades {"assignment":"hw-lists","rule":{"add":50000}}
5929 ~0h ines change_grades {"undo":"0"}
2263 ~0h ines change_grades {"undo":"0"}
4877 +0h ines post_grades {"assignment":"hw-lists"}
1664 ~0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788366600000,"lock_at_ms":1788539400000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"tokens","paid_is_on_time":true}},"lower":true}
