# equal-routes: recalculating finds nothing to do (submit, Missing)
# Difference { cell: timed/cy, old: None, new: Some(0 of 100, Missing 0, attempt 0) }
7446 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}]},"allowances":[{"name":"tokens","units":2}]}}
6097 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
5740 +0h ines create_assignment {"slug":"timed","settings":{"title":"timed","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1788870600000,"submission_types":[2],"post_manually":true,"published":true,"group":"exams","time_limit_seconds":1200}}
9972 +0h cy start_quiz_attempt {"assignment":"timed","timed_assignment":true}
3724 ~13h root advance {}
267 +0h cy pledge {"assignment":"timed","files":[{"name":"main.py","size":3,"digest":"\u0004u°1ÆÚ\u0017á×ê\u0012FÓÂãÓX\u001byîèÓ\u0003v·2EcÆ"}]}
5962 +0h cy put_chunk {"data":"122","digest":"\u0004u°1ÆÚ\u0017á×ê\u0012FÓÂãÓX\u001byîèÓ\u0003v·2EcÆ"}
3699 ~0h cy submit {"assignment":"timed","pledge_id":"latest"}
