# equal-routes: consent now or later (set_rubric, Typed)
# Difference { cell: hw-lists/ada, old: Some(80 of 40, Typed 80, attempt 0, posted), new: Some(280 of 40, Typed 280, attempt 0, posted) }
8579 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
6696 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework"}}
589 +0h ines give_feedback {"assignment":"hw-lists","students":[{"user":"ada","score":700000}]}
8196 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":100000,"due_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"homework"}}
1979 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer","lower":true}
