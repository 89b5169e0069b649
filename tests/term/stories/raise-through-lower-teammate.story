# equal-routes: a score by another command or teammate (teammate, TypedTotal)
# Difference { cell: hw-lists/cy, old: Some(27 of 90, TypedTotal 27, attempt 1, posted), new: Some(90 of 90, TypedTotal 90, attempt 1, posted) }
2810 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
5651 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
4705 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
6635 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
2094 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":400000,"scoring":3,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}]},{"key":"docs","title":"docs","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}],"extra":true}]}
5240 +0h ines submit_for_student {"assignment":"hw-lists","user":"cy","text":"4","submitted_at_ms":1788177600230,"reason":"in hospital"}
8479 +0h ines give_feedback {"assignment":"hw-lists","students":[{"user":"cy","score":900000}]}
4964 +0h ines set_marks {"assignment":"hw-lists","user":"dee","marks":[{"criterion":"works","levels":["part"]},{"criterion":"style","levels":["full"]},{"criterion":"docs","clear":true}]}
8860 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":400000,"scoring":3,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer"}
8549 +0h ines set_grade {"assignment":"hw-lists","user":"cy","score":270000}
