# neutral-change: publishing ungraded work changes no sum (improved)
# (redo-lists, bob): [(improved, Some(900000))] against [(improved, Some(0))]
1778 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"working_days":true},"allowances":[{"name":"tokens","units":2}]}}
1828 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
927 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
1594 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","sections":["B"]}}
302 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1}}}
7597 +0h ines create_assignment {"slug":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"group":"retakes"}}
8942 ~0h ines change_grades {"assignment":"redo-loops","csv":"student,score\nbob,80\ncy,80\n"}
4056 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"closes_after_seconds":345600,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"improved","formula":"sum(max(homework, retakes))"},{"name":"score","formula":"improved / 3"}]}}
3949 ~0h eli submit {"assignment":"hw-loops","text":"15"}
