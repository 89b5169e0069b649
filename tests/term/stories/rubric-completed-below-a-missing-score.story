# equal-routes: consent now or later (set_rubric, Rubric)
# Difference { cell: redo-lists/fay, old: Some(10 of 50, Rubric 10, attempt 0, posted), new: Some(16.6667 of 50, Missing 16.6667, attempt 0, posted) }
4093 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":4,"late_rule":{"allowance":"late-days","latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
5233 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
4509 +0h ines create_assignment {"slug":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1}}}
5308 +49h root advance {}
9912 +0h ines set_rubric {"assignment":"redo-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer","lower":true}
8832 +0h tom set_marks {"assignment":"redo-lists","user":"fay","marks":[{"criterion":"works","levels":["part"]},{"criterion":"docs","levels":["full"]}]}
6310 +0h ines change_grades {"assignment":"redo-lists","rule":{"missing":500000}}
4528 +0h ines set_rubric {"assignment":"redo-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer","lower":true}
