# round-trip: settings (set_checker, Automatic) [score]
# Difference { cell: hw-lists/ada, old: Some(100 of 100, Automatic 100, attempt 1, posted), new: Some(85 of 100, Tests 85, attempt 1, posted) }
8226 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000,"drop_lowest":1}}
922 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true}}
2810 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}],"extra":true}]}
8421 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"¾áEqð±$\"\"S »v¼G,/£þæ\u0004KcÑæ\u0004Û¶,%\u0004"},{"name":"public/tests.zip","size":3,"digest":"¾áEqð±$\"\"S »v¼G,/£þæ\u0004KcÑæ\u0004Û¶,%\u0004"}],"directory":true}
6147 +0h ines put_chunk {"data":"772","digest":"¾áEqð±$\"\"S »v¼G,/£þæ\u0004KcÑæ\u0004Û¶,%\u0004"}
530 +0h ines put_chunk {"file_index":1,"data":"772","digest":"¾áEqð±$\"\"S »v¼G,/£þæ\u0004KcÑæ\u0004Û¶,%\u0004"}
8447 ~0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":2},"total":200000}
9391 +0h ada pledge {"assignment":"hw-lists","files":[{"name":"work.txt","size":1,"digest":"\u0002nØ,Oÿ\rÃÈMÉlùà\u0005xR-_|\u0016\u0018\bÞ \u0017EÖk"}],"content":{"files":["9"]}}
5106 ~0h robin lease_checks {"process":"runner","most":8}
975 ~0h robin report_check {"report":{"score":170000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
4880 ~0h ines set_rubric {"assignment":"hw-lists","reason":"fairer"}
668 +0h ines create_announcement {"title":"spare","body":"spare"}
