# equal-routes: a score by another command or teammate (teammate, Typed)
# Difference { cell: hw-loops/cy, old: Some(55.5 of 100, Typed 55.5, attempt 1, posted), new: Some(95 of 100, Typed 95, attempt 0, posted) }
5369 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
4766 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
7798 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788611400000,"lock_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
9838 +0h ines change_grades {"assignment":"hw-loops","csv":"student,score\ncy,95\ndee,95\n"}
2013 ~0h ines set_team {"team_set":"pairs","team":"green","members":["ada","bob","cy","eli"]}
6941 ~0h lia submit_for_student {"assignment":"hw-loops","user":"ada","text":"10","reason":"in hospital"}
9592 ~0h ines change_grades {"assignment":"hw-loops","csv":"student,score\nada,30\nfay,30\n"}
7649 ~0h ines set_grade {"assignment":"hw-loops","user":"eli","score":555000}
