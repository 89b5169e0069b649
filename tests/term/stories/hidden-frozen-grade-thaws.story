# secrecy: an unposted score (get_assignment.assignment.mine.late_days_left)
# (ada, set_marks, Some((get_assignment.assignment.mine.late_days_left, 4 became 0)))
6093 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":4,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"working_days":true,"allowance":"late-days"},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
9295 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
9611 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
4661 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
7731 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}]}
155 +0h ines begin_upload {"files":[{"name":"tests.zip","size":3,"digest":"iÚÛI\r{pôâ\u0017ú¢#SMVIaÁ¬Â8B\u001bôAúÜ\u0006¿"},{"name":"public/tests.zip","size":3,"digest":"iÚÛI\r{pôâ\u0017ú¢#SMVIaÁ¬Â8B\u001bôAúÜ\u0006¿"}],"directory":true}
464 +0h ines put_chunk {"data":"397","digest":"iÚÛI\r{pôâ\u0017ú¢#SMVIaÁ¬Â8B\u001bôAúÜ\u0006¿"}
7749 +0h ines put_chunk {"file_index":1,"data":"397","digest":"iÚÛI\r{pôâ\u0017ú¢#SMVIaÁ¬Â8B\u001bôAúÜ\u0006¿"}
9089 +0h ines set_checker {"assignment":"hw-loops","settings":{"upload_id":"latest","scores":3,"criteria":[{"criterion":"works","tests":["open"]}]},"total":200000}
8637 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":4,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"working_days":true,"allowance":"late-days"},"allowances":[{"name":"tokens","units":2}],"results":[{"label":"12","condition":"total >= 90"},{"label":"7","condition":"total >= 50"},{"label":"-3"}],"show_points":true}}
7754 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}],"reason":"fairer","lower":true}
3187 ~49h root advance {}
9791 +0h ada submit {"assignment":"hw-loops","text":"8"}
8426 ~49h root advance {}
5915 ~0h ada submit {"assignment":"hw-loops","text":"19"}
5622 +0h robin lease_checks {"process":"runner","most":8}
6465 +0h robin report_check {"report":{"score":70000,"max_score":200000,"tests":[{"name":"open","score":70000,"max_score":100000,"visibility":1},{"name":"secret","max_score":100000,"visibility":4}]}}
6987 +0h robin report_check {"report":{"score":70000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":70000,"max_score":100000,"visibility":4}]}}
4499 ~0h ines give_feedback {"assignment":"hw-loops","students":[{"user":"ada","score":210000}]}
7231 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":500000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"late-days","all_members_pay":true,"latest_counts":true},"team_set":"pairs"}}
3450 ~0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}],"reason":"fairer"}
141 ~0h ines post_grades {"assignment":"hw-loops","hide":true}
5894 ~0h ines set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"style","levels":["part"]}]}
