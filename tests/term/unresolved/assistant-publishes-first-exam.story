# reach: the same command from others stays within their reach (update_assignment by lia) [no score]
# (lia, dee, [])
5459 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
188 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
1903 +0h ines create_assignment {"slug":"exam-a","settings":{"title":"exam-a","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"group":"exams","sections":["A"]}}
6262 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":2500,"interval":2},"late_days":4,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"working_days":true,"allowance":"tokens","refuse_unpaid":true,"all_members_pay":true,"paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}],"days_off":{"weekend":[4]},"columns":[{"name":"earned","formula":"sum(homework) + sum(exams)"},{"name":"score","formula":"100 * earned / (sum(possible(homework)) + sum(possible(exams)))"}]},"lower":true}
9436 +0h ines update_assignment {"assignment":"exam-a","settings":{"title":"exam-a","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"exams","sections":["A"]}}
