# Marks leave a team's imported zeros alone.
7059 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
3704 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
6765 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
8353 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
23 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}]}
6680 +0h lia set_marks {"assignment":"hw-loops","user":"bob","marks":[{"criterion":"works","points":150000},{"criterion":"style","points":150000}],"overall":{"adjustment":50000,"waive_late":true}}
5560 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer","lower":true}
1088 +0h ines give_feedback {"assignment":"hw-loops","students":[{"user":"bob","score":500000}]}
9749 ~0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer"}
2242 +0h tom change_grades {"assignment":"hw-loops","csv":"student,score\nada,0\nbob,0\ncy,0\nfay,0\n","raw_scores":true}
3890 +0h tom set_marks {"assignment":"hw-loops","user":"bob","marks":[{"criterion":"works","levels":["part"]},{"criterion":"style","points":350000}]}
