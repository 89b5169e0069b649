# neutral-change: something unrelated changes no grade (assignment and saving, totals) [score]
# Some(((eli, Total { current: Some(2000), last: Some(1000), letters: [F, F], has_problem: false, is_unpaired: false }, [1, 2]), (eli, Total { current: Some(1000), last: Some(1000), letters: [F, F], has_problem: false, is_unpaired: false }, [1, 2])))
4054 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"late-days","latest_counts":true},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
7205 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
8114 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
8545 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework"}}
4411 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1}}}
4199 +0h ines create_assignment {"slug":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[4],"post_manually":true,"group":"retakes","retake":{"allowance":"tokens","units":1}}}
4177 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"late-days","latest_counts":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"improved","formula":"sum(max(homework, retakes))"},{"name":"score","formula":"improved / 3"}],"show_points":true}}
1726 +0h ines set_grade {"assignment":"redo-loops","user":"eli","score":300000}
5941 +0h ines update_course {"state":3}
6312 +0h ines update_course {"state":2}
3942 +0h ines delete_assignment {"assignment":"redo-lists"}
3966 +0h robin give_units {"user":"gus","allowance":"tokens","units":-1,"reason":"in hospital"}
