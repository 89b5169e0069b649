# equal-routes: consent now or later (set_rubric, Tests)
# Difference { cell: hw-lists/cy, old: Some(70 of 100, Tests 70, attempt 1, posted), new: Some(77.7778 of 100, Tests 77.7778, attempt 1, posted) }
8230 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
8558 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
548 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"W\u0011èq§ü­A&K\u0000Øt¾§\u0019EU¼¤0g¯(O¤ÅDÔlÉ"},{"name":"public/tests.zip","size":3,"digest":"W\u0011èq§ü­A&K\u0000Øt¾§\u0019EU¼¤0g¯(O¤ÅDÔlÉ"}],"directory":true}
9503 +0h ines put_chunk {"data":"587","digest":"W\u0011èq§ü­A&K\u0000Øt¾§\u0019EU¼¤0g¯(O¤ÅDÔlÉ"}
7325 +0h ines put_chunk {"file_index":1,"data":"587","digest":"W\u0011èq§ü­A&K\u0000Øt¾§\u0019EU¼¤0g¯(O¤ÅDÔlÉ"}
535 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
7352 +0h cy submit {"assignment":"hw-lists","text":"14"}
1395 +0h robin lease_checks {"process":"runner","most":8}
9431 +0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
3193 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}],"reason":"fairer"}
1663 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}],"extra":true}],"reason":"fairer","lower":true}
