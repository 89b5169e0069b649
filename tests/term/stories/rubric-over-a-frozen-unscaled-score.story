# bounds: a typed score keeps its share of a rubric (frozen Typed) [score]
# Difference { cell: challenge/ada, old: Some(142.5 of 50, Typed 142.5, attempt 1, posted, frozen), new: Some(132.5 of 40, Typed 142.5, attempt 1, posted) }
1700 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
805 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"extra"}}
7172 +24h root advance {"disks_full":true}
3506 +13h root advance {"disks_full":true}
3120 +24h root advance {"disks_full":false}
7726 +0h ada pledge {"assignment":"challenge","files":[{"name":"work.txt","size":2,"digest":"¹D £²\fõ~YOó\u0006ÒVÑlÕ°º>'³(_@×ï^\u0019i["}],"content":{"files":["12"]}}
1910 +0h tom set_grade {"assignment":"challenge","user":"ada","score":1425000}
490 +0h ines update_assignment {"assignment":"challenge","settings":{"title":"challenge","points_possible":500000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"extra"}}
6444 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"working_days":true},"allowances":[{"name":"tokens","units":2}]}}
300 +0h ines set_rubric {"assignment":"challenge","criteria":[{"key":"works","title":"works","points":400000,"scoring":1,"levels":[{"key":"full","title":"full","points":400000},{"key":"part","title":"part","points":100000}]}],"reason":"fairer"}
