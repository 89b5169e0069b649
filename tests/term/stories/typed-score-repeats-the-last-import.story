# equal-routes: a score by another command or teammate (import, Typed) [score]
# Difference { cell: hw-lists/dee, old: Some(80 of 100, Typed 80, attempt 0), new: Some(55.5 of 100, Typed 55.5, attempt 0) }
4636 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
3753 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework"}}
9899 +0h ines change_grades {"assignment":"hw-lists","csv":"student,score\nada,80\ncy,80\ndee,80\n"}
3746 +0h tom set_grade {"assignment":"hw-lists","user":"dee","score":555000}
8857 +0h tom set_grade {"assignment":"hw-lists","user":"dee","score":800000}
