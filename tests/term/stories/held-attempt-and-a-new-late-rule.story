# equal-routes: two steps in the other order (submit and update_assignment, totals)
# Some(((ada, Total { current: Some(4000), last: Some(4000), letters: [D, D], has_problem: false }, [1]), (ada, Total { current: Some(4050), last: Some(4050), letters: [D, D], has_problem: false }, [1])))
6925 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000,"drop_lowest":1}}
387 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
1063 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
7056 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}]}
4930 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"\u000b©\u0013Äv¹\u001ehÖú5`¡Î\u0005RñM\u0010\u0004AÛ\u0013©ò.p"},{"name":"public/tests.zip","size":3,"digest":"\u000b©\u0013Äv¹\u001ehÖú5`¡Î\u0005RñM\u0010\u0004AÛ\u0013©ò.p"}],"directory":true}
7996 +0h ines put_chunk {"data":"665","digest":"\u000b©\u0013Äv¹\u001ehÖú5`¡Î\u0005RñM\u0010\u0004AÛ\u0013©ò.p"}
3802 +0h ines put_chunk {"file_index":1,"data":"665","digest":"\u000b©\u0013Äv¹\u001ehÖú5`¡Î\u0005RñM\u0010\u0004AÛ\u0013©ò.p"}
8352 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]}]},"total":200000}
3600 +0h ada submit {"assignment":"hw-lists","text":"8"}
2443 +0h tom set_marks {"assignment":"hw-lists","user":"ada","marks":[{"criterion":"works","points":400000}]}
3291 ~24h root advance {}
8084 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer"}
1630 +0h ada submit {"assignment":"hw-lists","text":"6"}
254 ~0h bob submit {"assignment":"hw-lists","text":"5"}
7609 ~0h tom give_feedback {"assignment":"hw-lists","students":[{"user":"bob","score":555000}]}
7167 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"latest_counts":true},"team_set":"pairs"},"lower":true}
885 ~0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{},"allowances":[{"name":"tokens","units":1}],"columns":[{"name":"punctual","formula":"min(count(on_time(homework)) / 2, 1.5)"},{"name":"score","formula":"total + punctual"}]},"lower":true}
5443 ~0h ines change_grades {"assignment":"hw-lists","csv":"student,score\nada,80\nfay,80\n"}
8552 ~0h ada submit {"assignment":"hw-lists","text":"9"}
5386 ~0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","late_rule":{},"team_set":"pairs"},"lower":true}
