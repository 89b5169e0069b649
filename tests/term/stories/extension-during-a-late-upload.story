# repetition: restoring a rule restores the scores (set_override, Missing)
4978 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}]},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
6296 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
3633 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
795 +24h root advance {}
5129 +0h dee pledge {"assignment":"hw-loops","files":[{"name":"work.txt","size":3,"digest":"\u000b@bw»N+A{]\u0015{J\u001eØ\u0000È¨£Q¶Ý\u0007ºÒ?"}]}
8017 +0h ines set_override {"assignment":"hw-loops","user":"dee","settings":{"due":{}},"reason":"in hospital"}
