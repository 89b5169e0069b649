# equal-routes: adding points before or after an extension (entered)
# (redo-loops/dee, 89.1 of 90, Rubric 90, attempt 1, posted, frozen): 870000 against 879000
3436 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{},"allowances":[{"name":"tokens","units":2}]}}
8569 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
4356 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
3720 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
8707 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1},"team_set":"pairs"}}
6338 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"improved","formula":"sum(max(homework, retakes))"},{"name":"score","formula":"improved / 3"}]}}
8988 +49h root advance {}
7274 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob","dee"]}
6143 +0h bob submit {"assignment":"redo-loops","text":"19"}
9017 +0h ines set_rubric {"assignment":"redo-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer"}
4638 +0h ines set_marks {"assignment":"redo-loops","user":"dee","marks":[{"criterion":"works","levels":["full"]}]}
5756 +0h ines set_rubric {"assignment":"redo-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}],"extra":true}],"reason":"fairer"}
