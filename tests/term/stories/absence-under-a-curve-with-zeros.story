# equal-routes: a typed 0 equals a 0 for missing work (mark_attendance) [score]
# (final, cy, [CalculatedValue { value: Some(0), problem:  }, CalculatedValue { value: Some(0), problem:  }], [CalculatedValue { value: Some(50000), problem:  }, CalculatedValue { value: Some(30000), problem:  }])
3784 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000,"drop_lowest":1}}
9446 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
7774 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[4],"published":true,"group":"exams"}}
3591 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}]},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"exam-grade","formula":"max(percent(final), percent(exams))"},{"name":"score","formula":"0.4 * percent(homework) + 0.6 * exam-grade"}]}}
7463 ~0h ines change_grades {"assignment":"final","rule":{"add":50000}}
2753 ~0h robin report_check {"report":{"score":100000,"max_score":200000,"tests":[{"name":"open","max_score":100000,"visibility":1},{"name":"secret","score":100000,"max_score":100000,"visibility":4}]}}
