# The penalty of 2 points doesn't double with the rubric, so neither does the curve.
8492 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
2254 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
6768 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
7753 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework"}}
7 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}]}
4162 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[4],"published":true,"group":"exams"}}
891 +24h root advance {}
8676 +24h root advance {}
2011 +0h ines set_grade {"assignment":"hw-lists","user":"dee","score":277500}
8371 +49h root advance {}
7302 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"allowance":"tokens","latest_counts":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"passed","formula":"count(max(homework, min(retakes, 70)) >= 70)"}],"results":[{"label":"A","condition":"passed >= 2 and percent(final) >= 80"},{"label":"B","condition":"passed >= 1"},{"label":"F"}]},"lower":true}
7115 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":400000,"scoring":3,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]},{"key":"docs","title":"docs","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}],"extra":true}],"reason":"fairer"}
5062 +0h ines change_grades {"assignment":"hw-lists","rule":{"highest":900000,"section":"B"}}
8609 +0h tom submit_for_student {"assignment":"hw-lists","user":"dee","text":"14","reason":"in hospital"}
5908 +0h ines set_marks {"assignment":"hw-lists","user":"dee","marks":[{"criterion":"works","levels":["full"]},{"criterion":"style","levels":["part"]},{"criterion":"docs","levels":["part"]}]}
