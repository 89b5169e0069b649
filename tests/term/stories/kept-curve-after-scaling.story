# equal-routes: a new score before or after a curve that it keeps (route 2)
# (hw-loops/cy, 40.5 of 100, Typed 40.5, attempt 0, posted, own): 405400 against 395400
5777 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000,"drop_lowest":1}}
5449 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework"}}
8014 +0h ines set_grade {"assignment":"hw-loops","user":"cy","score":1000000,"only_this_student":true}
7636 +0h ines change_grades {"assignment":"hw-loops","rule":{"highest":350000}}
864 +0h ines change_grades {"assignment":"hw-loops","csv":"student,score\nbob,55\ncy,55\n","keep_curve":true}
9884 +0h ines change_grades {"assignment":"hw-loops","rule":{"scale_from":500000}}
7598 +0h ines change_grades {"assignment":"hw-loops","rule":{"add":20000,"within_possible":true}}
