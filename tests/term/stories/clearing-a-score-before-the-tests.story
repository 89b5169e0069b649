# Clearing a score that the tests gave leaves a grade. Clearing it before they have run doesn't.
3585 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
8384 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework"}}
759 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}]}
1322 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"ùp\u001eþa5+g\u001e)NÓu§\u0011Å¶Þvª n¨\bEØÑª  ^ë"},{"name":"public/tests.zip","size":3,"digest":"ùp\u001eþa5+g\u001e)NÓu§\u0011Å¶Þvª n¨\bEØÑª  ^ë"}],"directory":true}
2785 +0h ines put_chunk {"data":"511","digest":"ùp\u001eþa5+g\u001e)NÓu§\u0011Å¶Þvª n¨\bEØÑª  ^ë"}
6934 +0h ines put_chunk {"file_index":1,"data":"511","digest":"ùp\u001eþa5+g\u001e)NÓu§\u0011Å¶Þvª n¨\bEØÑª  ^ë"}
3652 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]},{"criterion":"style","tests":["secret"]}]},"total":200000}
3774 +0h ines submit_for_student {"assignment":"hw-loops","user":"cy","text":"15","reason":"in hospital"}
8499 +0h robin lease_checks {"process":"runner","most":8}
4467 +0h robin report_check {"report":{"score":40000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":40000,"max_score":100000,"visibility":4}]}}
3222 +0h ines set_marks {"assignment":"hw-loops","user":"cy","marks":[{"criterion":"works","clear":true}]}
