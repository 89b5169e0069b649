# forecast: the late warning (own cost)
# hw-lists/bob: (1, 400000) against (3, 0)
697 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
1852 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":4000}}
8325 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework"}}
71 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}]}
2160 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"exams"}}
9110 +49h root advance {}
958 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":4,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"late-days"},"allowances":[{"name":"tokens","units":2}]}}
342 +0h ines submit_for_student {"assignment":"hw-lists","user":"bob","text":"16","reason":"in hospital"}
9478 +0h tom set_marks {"assignment":"hw-lists","user":"bob","marks":[{"criterion":"works","points":350000},{"criterion":"style","points":150000}],"overall":{"adjustment":50000,"waive_late":true}}
3803 +0h bob submit {"assignment":"final","text":"7"}
5023 +0h bob submit {"assignment":"hw-lists","text":"14"}
