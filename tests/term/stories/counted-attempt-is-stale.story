# reach: the same command from others stays within their reach (update_assignment by lia)
# (lia, cy, [Counted])
7518 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
4904 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
3365 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true}}
1806 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"<5ä\u001eä´»¤¯,\u0001DcÏ=è}\nméLa®êR&]Ü\u001e\u0000"},{"name":"public/tests.zip","size":3,"digest":"<5ä\u001eä´»¤¯,\u0001DcÏ=è}\nméLa®êR&]Ü\u001e\u0000"}],"directory":true}
1167 +0h ines put_chunk {"data":"852","digest":"<5ä\u001eä´»¤¯,\u0001DcÏ=è}\nméLa®êR&]Ü\u001e\u0000"}
2444 +0h ines put_chunk {"file_index":1,"data":"852","digest":"<5ä\u001eä´»¤¯,\u0001DcÏ=è}\nméLa®êR&]Ü\u001e\u0000"}
4875 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2},"total":200000}
4577 +49h root advance {}
9074 +0h cy submit {"assignment":"hw-loops","text":"15"}
4582 +0h cy submit {"assignment":"hw-loops","text":"19"}
6352 +0h tom set_grade {"assignment":"hw-loops","user":"cy","score":1000000}
1946 +0h robin lease_checks {"process":"runner","most":8}
4013 +0h robin report_check {"report":{"score":140000,"max_score":200000,"tests":[{"name":"open","score":40000,"max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
7116 +0h ines begin_upload {"files":[{"name":"tests.zip","size":2,"digest":"¹D £²\fõ~YOó\u0006ÒVÑlÕ°º>'³(_@×ï^\u0019i["},{"name":"public/tests.zip","size":2,"digest":"¹D £²\fõ~YOó\u0006ÒVÑlÕ°º>'³(_@×ï^\u0019i["}],"directory":true}
9902 +0h ines put_chunk {"data":"12","digest":"¹D £²\fõ~YOó\u0006ÒVÑlÕ°º>'³(_@×ï^\u0019i["}
3633 +0h ines put_chunk {"file_index":1,"data":"12","digest":"¹D £²\fõ~YOó\u0006ÒVÑlÕ°º>'³(_@×ï^\u0019i["}
8205 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2,"best_counts":true},"total":200000}
3093 +0h ines import_roster {"enrollments_csv":"course_id,user_id,role,section_id,status\ncs101,sis-cy,student,B,active\n"}
3081 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":5000,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"days_off":{"weekend":[1]},"results":[{"label":"A","condition":"min(homework) >= 80 and sum(exams) >= 90"},{"label":"C","condition":"mean(homework) >= 40"},{"label":"F"}]}}
6926 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true}}
3451 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"Iü\u0001l\u0007Ùîÿè=úÊYwa*ËÉ`ÁWH7äèfFüv"},{"name":"public/tests.zip","size":3,"digest":"Iü\u0001l\u0007Ùîÿè=úÊYwa*ËÉ`ÁWH7äèfFüv"}],"directory":true}
8035 +0h ines put_chunk {"data":"297","digest":"Iü\u0001l\u0007Ùîÿè=úÊYwa*ËÉ`ÁWH7äèfFüv"}
7373 +0h ines put_chunk {"file_index":1,"data":"297","digest":"Iü\u0001l\u0007Ùîÿè=úÊYwa*ËÉ`ÁWH7äèfFüv"}
1356 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":2},"total":200000}
1758 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true}}
