# repetition: undo restores (rerun_checks, Tests)
# Difference { cell: hw-lists/cy, old: None, new: Some(85 of 100, Tests 85, attempt 1, posted) }
2677 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
8911 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework"}}
9183 +0h ines begin_upload {"files":[{"name":"tests.zip","size":1,"digest":"XÖý=Æ\t\u0006\u0015Ökj&\u0016Ìå!æ½I»ÍxTãòW;\u0014,f7"},{"name":"public/tests.zip","size":1,"digest":"XÖý=Æ\t\u0006\u0015Ökj&\u0016Ìå!æ½I»ÍxTãòW;\u0014,f7"}],"directory":true}
6314 +0h ines put_chunk {"data":"3","digest":"XÖý=Æ\t\u0006\u0015Ökj&\u0016Ìå!æ½I»ÍxTãòW;\u0014,f7"}
1739 +0h ines put_chunk {"file_index":1,"data":"3","digest":"XÖý=Æ\t\u0006\u0015Ökj&\u0016Ìå!æ½I»ÍxTãòW;\u0014,f7"}
8652 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
8715 +49h root advance {}
2928 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}],"extra":true}],"reason":"fairer"}
7323 +0h ines submit_for_student {"assignment":"hw-lists","user":"cy","text":"17","submitted_at_ms":1788397200410,"reason":"in hospital"}
723 +0h robin lease_checks {"process":"runner","most":8}
3571 +0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
15 +0h ines rerun_checks {"assignment":"hw-lists","action":1,"reason":"fixed"}
2749 +0h ines set_rubric {"assignment":"hw-lists","reason":"fairer"}
9261 +0h ines rerun_checks {"assignment":"hw-lists","action":2,"reason":"fixed"}
