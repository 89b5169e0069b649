# equal-routes: adding points before or after a correction (set_marks)
# Difference { cell: survey/ada, old: Some(40 of 40, Rubric 40, attempt 1), new: Some(40 of 40, Automatic 40, attempt 1) }: Some(400000) against Some(410000)
779 +0h ines create_assignment {"slug":"survey","settings":{"title":"survey","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"post_manually":true,"published":true,"points_for_submitting":true}}
3715 +0h ines set_rubric {"assignment":"survey","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}]}
7263 +0h ada submit {"assignment":"survey","text":"8"}
2288 +0h tom set_marks {"assignment":"survey","user":"ada","marks":[{"criterion":"works","levels":["full"]},{"criterion":"style","levels":["full"]}]}
9427 +0h ines set_rubric {"assignment":"survey","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}]}],"reason":"fairer"}
9267 +0h lia set_marks {"assignment":"survey","user":"ada","marks":[{"criterion":"works","clear":true}]}
