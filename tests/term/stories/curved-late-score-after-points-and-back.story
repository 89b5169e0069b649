# When the points return, so do the late penalty and what the curve added after it.
5704 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"extensions":{"automatic_seconds":172800,"allowance":"tokens"}},"allowances":[{"name":"tokens","units":2}]}}
4961 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
6050 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788611400000,"lock_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework"}}
2523 +49h root advance {}
4177 +24h root advance {}
8829 +13h root advance {"leaderless_since_ms":1788526800170}
9940 +0h ines postpone_dates {"assignments":["hw-loops"],"section":"B","seconds":259200,"reason":"in hospital"}
229 +24h root advance {}
762 +13h root advance {}
2258 +24h root advance {}
8064 +24h root advance {}
2689 +0h dee pledge {"assignment":"hw-loops","files":[{"name":"work.txt","size":1,"digest":"\"óc9®0Xî¯\u0019¥)IÏ¹ë\nkôÂ\u001c\u0005¶\u0019\u001aä¡ÞK"}],"content":{"files":["7"]}}
1088 +0h tom set_grade {"assignment":"hw-loops","user":"dee","score":1000000}
4878 +0h ines change_grades {"assignment":"hw-loops","rule":{"mean":1000000}}
