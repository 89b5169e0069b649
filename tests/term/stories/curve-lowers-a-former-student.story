# consent: a higher score lowers nobody (curve, other Typed)
# (hw-loops/cy, 72 of 40, Typed 72, attempt 0, posted, Difference { cell: hw-loops/ada, old: Some(90 of 40, Typed 90, attempt 0, posted), new: Some(80 of 40, Typed 80, attempt 0, posted) })
5669 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
1239 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"homework"}}
361 +0h ines set_grade {"assignment":"hw-loops","user":"ada","score":900000}
2283 +0h ines set_grade {"assignment":"hw-loops","user":"cy","score":720000}
9517 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer","lower":true}
226 +0h ines import_roster {"enrollments_csv":"course_id,user_id,role,section_id,status\ncs101,sis-ada,student,A,deleted\n"}
4385 +0h eve submit {"assignment":"challenge","text":"13"}
