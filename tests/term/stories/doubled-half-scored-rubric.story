# bounds: doubling a rubric doubles its totals (Rubric) [score]
# (hw-lists/cy, 63 of 90, Rubric 63, attempt 1, posted, 180 of 180, Automatic 180, attempt 1, posted)
6278 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
5053 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
1052 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework"}}
0 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}]}
4410 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[4],"published":true,"group":"exams"}}
3491 +0h ines change_grades {"assignment":"hw-lists","rule":{"at_least":350000,"skip_zeros":true}}
6983 +0h cy pledge {"assignment":"hw-lists","files":[{"name":"work.txt","size":2,"digest":"\u0016bcÄÁ6\u000047xùmß¶Päß*\r:MÄÔª\\W þ"}],"content":{"files":["14"]}}
1070 +0h ines change_grades {"undo":"0"}
3770 +0h tom set_marks {"assignment":"hw-lists","user":"cy","marks":[{"criterion":"works","points":350000}]}
4576 +0h ines change_grades {"assignment":"final","rule":{"at_least":1200000,"users":["bob"]}}
2267 +0h ines change_grades {"undo":"1"}
8747 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer"}
4704 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":900000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true},"lower":true}
6922 +49h root advance {"disks_full":false}
