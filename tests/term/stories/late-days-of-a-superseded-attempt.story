# forecast: the late warning (own cost)
# hw-lists/eli: (1, 0) against (0, 10000)
2918 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
4646 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
6035 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework"}}
5941 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework"}}
7544 +24h root advance {}
9222 +24h root advance {}
182 +0h eli submit {"assignment":"hw-loops","text":"14"}
296 +24h root advance {}
8349 +24h root advance {}
8950 +24h root advance {}
5221 +49h root advance {}
8447 +0h eli submit {"assignment":"hw-loops","text":"18"}
2197 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":100,"interval":1,"floor":5000},"missing_percent":5000,"late_days":2,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"allowance":"late-days","paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"improved","formula":"sum(max(homework, retakes))"},{"name":"score","formula":"improved / 3"}],"show_points":true}}
4217 +0h eli submit {"assignment":"hw-lists","text":"13"}
