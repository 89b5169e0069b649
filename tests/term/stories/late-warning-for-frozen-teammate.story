# forecast: the late warning (teammate's cost)
# challenge/fay: (0, 400000) against (2, 200000)
4168 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
1516 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":2000}}
8851 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
7160 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
2475 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
179 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
5301 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"exams"}}
9564 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"extra","points_for_submitting":true,"team_set":"pairs"}}
8102 +49h root advance {}
116 ~49h root advance {}
9475 +0h fay join_team {"team_set":"pairs","team":"blue"}
2710 ~0h fay submit {"assignment":"challenge","text":"12"}
8860 +0h fay submit {"assignment":"final","text":"10"}
2945 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{},"allowances":[{"name":"tokens","units":2}],"days_off":{"weekend":[2]},"columns":[{"name":"improved","formula":"sum(max(homework, retakes))"},{"name":"score","formula":"improved / 3"}],"show_points":true}}
9340 ~0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"working_days":true,"allowance":"late-days","latest_counts":true},"allowances":[{"name":"tokens","units":2}],"days_off":{"weekend":[2]},"columns":[{"name":"improved","formula":"sum(max(homework, retakes))"},{"name":"score","formula":"improved / 3"}],"show_points":true}}
4780 +1h root advance {"leaderless_since_ms":1789009201200}
4704 ~0h cy submit {"assignment":"challenge","text":"14"}
