# absence: moving after a deadline (update_enrollment, Some(Rubric)) [score]
# (survey/dee, [Some(100 of 100, Rubric 100, attempt 1, posted, frozen), Some(75 of 100, Rubric 100, attempt 1, posted, frozen)]): (Some(1000000), false) against (Some(750000), false)
9646 +0h ines create_assignment {"slug":"survey","settings":{"title":"survey","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true}}
9652 +0h ines set_rubric {"assignment":"survey","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]}]}
4165 +49h root advance {"disks_full":false}
2097 +24h root advance {"disks_full":false}
5708 +0h ines set_override {"assignment":"survey","user":"dee","settings":{"due":{"at_ms":1788514200000}},"reason":"in hospital"}
172 +0h dee submit {"assignment":"survey","text":"10"}
2550 +0h tom set_marks {"assignment":"survey","user":"dee","marks":[{"criterion":"works","levels":["full"]}]}
6024 +0h ines set_rubric {"assignment":"survey","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer"}
5214 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
5737 +0h ines update_assignment {"assignment":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788838200000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"anonymous_grading":true}}
