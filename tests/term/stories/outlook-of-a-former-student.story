# secrecy: work that I don't have (explain_course_grade.outlook)
# (dee, create_assignment, Some((explain_course_grade.outlook, null became [{to:24,label:F},{from:25,to:49,label:D},{from:50,to:74,label:C},{from:75,to:89,label:B},{from:90,to:100,label:A}])))
8940 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"late-days","all_members_pay":true},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
4483 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
1185 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":2000}}
1741 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
3337 +0h ines update_enrollment {"user":"dee","state":5,"reason":"in hospital"}
4247 ~0h ines create_assignment {"slug":"exam-a","settings":{"title":"exam-a","points_possible":1000000,"due_at_ms":1788546600000,"submission_types":[4],"published":true,"group":"exams","sections":["A"]}}
