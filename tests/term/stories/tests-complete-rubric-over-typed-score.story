# equal-routes: two steps in the other order (report_check and set_marks, Rubric)
# Difference { cell: hw-lists/ada, old: Some(75 of 140, Rubric 75, attempt 1, posted), new: Some(24.8889 of 140, Typed 24.8889, attempt 0, posted) }
1169 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000,"drop_lowest":1}}
1074 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"published":true,"group":"homework"}}
8314 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}]}
4047 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"R¿Ø-«ÁÖ¶Á\t2Çpúé(Íª¬¢x\\\u001a%`^\u000b$¹"},{"name":"public/tests.zip","size":3,"digest":"R¿Ø-«ÁÖ¶Á\t2Çpúé(Íª¬¢x\\\u001a%`^\u000b$¹"}],"directory":true}
2766 +0h ines put_chunk {"data":"291","digest":"R¿Ø-«ÁÖ¶Á\t2Çpúé(Íª¬¢x\\\u001a%`^\u000b$¹"}
1658 +0h ines put_chunk {"file_index":1,"data":"291","digest":"R¿Ø-«ÁÖ¶Á\t2Çpúé(Íª¬¢x\\\u001a%`^\u000b$¹"}
2894 +0h ines set_checker {"assignment":"hw-lists","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]},{"criterion":"style","tests":["secret"]}]},"total":200000}
4685 +0h ines set_grade {"assignment":"hw-lists","user":"ada","score":160000}
9501 ~0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":400000,"scoring":3,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]},{"key":"docs","title":"docs","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer"}
7227 +0h ada submit {"assignment":"hw-lists","text":"14"}
6942 +0h robin lease_checks {"process":"runner","most":8}
7315 +0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
5289 ~0h ines set_marks {"assignment":"hw-lists","user":"ada","marks":[{"criterion":"style","levels":["part"]},{"criterion":"docs","levels":["part"]}]}
