# repetition: restoring a rule restores the scores (update_assignment, totals)
# Some(((bob, Total { current: Some(0), last: Some(0), letters: [F, F], has_problem: false }, [1, 2]), (bob, Total { current: Some(0), last: Some(0), letters: [F, F], has_problem: false }, [0, 2])))
8860 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":1,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days","max_units":2,"all_members_pay":true,"paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}]}}
7497 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
1102 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework"}}
5394 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}]}
5230 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"ÅQE}Ï_\\_¶QcÚSõ\u0012\u0001\u0010\tÈø#¯xº/\u0010"},{"name":"public/tests.zip","size":3,"digest":"ÅQE}Ï_\\_¶QcÚSõ\u0012\u0001\u0010\tÈø#¯xº/\u0010"}],"directory":true}
2600 +0h ines put_chunk {"data":"453","digest":"ÅQE}Ï_\\_¶QcÚSõ\u0012\u0001\u0010\tÈø#¯xº/\u0010"}
4210 +0h ines put_chunk {"file_index":1,"data":"453","digest":"ÅQE}Ï_\\_¶QcÚSõ\u0012\u0001\u0010\tÈø#¯xº/\u0010"}
3629 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]}]},"total":200000}
5334 +13h root advance {}
2072 +13h root advance {}
110 +0h bob submit {"assignment":"hw-loops","text":"1"}
9767 +0h ines set_marks {"assignment":"hw-loops","user":"bob","marks":[{"criterion":"works","levels":["full"]},{"criterion":"style","points":400000}]}
5984 +0h lia set_grade {"assignment":"hw-loops","user":"bob","waive_late":true}
4817 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer"}
5703 +0h ines post_grades {"assignment":"hw-loops"}
4806 +0h bob submit {"assignment":"hw-loops","text":"9"}
9336 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":500000,"due_at_ms":1788784200000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework"},"lower":true}
