# equal-routes: equal shared scores stay equal under a rubric (entered) [score]
# (redo-loops/ada, (0, 350000), bob, Some(38 of 40, Rubric 38, attempt 0, posted))
3602 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
4068 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
8313 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
1500 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"retakes","points_for_submitting":true,"team_set":"pairs"}}
1951 +0h ines change_grades {"assignment":"redo-loops","rule":{"at_least":950000,"users":["bob"],"within_possible":true}}
1313 +0h ines change_grades {"undo":"0"}
9503 +0h ines change_grades {"undo":"0"}
1256 +0h ines set_rubric {"assignment":"redo-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}]}],"reason":"fairer"}
7445 +0h ines set_marks {"assignment":"redo-loops","user":"ada","marks":[{"criterion":"works","points":400000}]}
4818 +0h ines set_marks {"assignment":"redo-loops","user":"ada","overall":{"adjustment":-50000}}
