# forecast: a what-if (total)
# (Some(2667), Some(2333), [], [Difference { cell: redo-lists/ada, old: Some(0 of 100, Missing 0, attempt 0, posted), new: Some(70 of 100, Typed 80, attempt 1, posted, own) }])
5243 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":2,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
2918 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
4646 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
2845 +0h ines create_assignment {"slug":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1}}}
7735 +13h root advance {}
4481 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":2,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"closes_after_seconds":345600,"allowance":"tokens"},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"improved","formula":"sum(max(homework, retakes))"},{"name":"score","formula":"improved / 3"}],"show_points":true}}
7544 +24h root advance {}
9222 +24h root advance {}
296 +24h root advance {}
820 +0h ada submit {"assignment":"hw-lists","text":"8"}
