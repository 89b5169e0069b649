# equal-routes: a typed 0 equals a 0 for missing work (set_grade) [score]
2232 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
4071 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
7654 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
4460 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"earn_back":{"percent":5000,"within_seconds":605700}},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"earned","formula":"sum(homework) + sum(exams)"},{"name":"score","formula":"100 * earned / (sum(possible(homework)) + sum(possible(exams)))"}],"show_points":true}}
4458 ~0h ines update_course {"state":3}
579 +0h tom submit_for_student {"assignment":"hw-loops","user":"dee","text":"8","submitted_at_ms":1788177600140,"reason":"in hospital"}
2040 ~0h ines update_course {"state":2}
5797 +0h ines create_assignment {"slug":"exam-b","settings":{"title":"exam-b","points_possible":1000000,"due_at_ms":1788661800000,"submission_types":[4],"published":true,"group":"exams","sections":["B"]}}
8814 ~0h ines set_override {"assignment":"meeting","section":"B","settings":{"due":{"at_ms":1788143400000}},"reason":"in hospital"}
