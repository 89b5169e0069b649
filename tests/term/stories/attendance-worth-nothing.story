# equal-routes: a typed 0 equals a 0 for missing work (mark_attendance)
# (meeting, bob): [CalculatedValue { value: Some(5000), problem:  }, CalculatedValue { value: None, problem: no work counts }] against [CalculatedValue { value: Some(0), problem:  }, CalculatedValue { value: None, problem: no work counts }]
5440 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
8014 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":2000}}
7376 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
7284 +0h ines create_assignment {"slug":"meeting","settings":{"title":"meeting","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[5],"published":true,"group":"labs"}}
7022 +0h ines update_assignment {"assignment":"meeting","settings":{"title":"meeting","points_possible":1000000,"due_at_ms":1788957000000,"submission_types":[5],"post_manually":true,"published":true,"group":"labs","team_set":"pairs"}}
430 ~0h ines open_room_code {"assignment":"meeting","section":"B","score":950000}
3773 +0h bob check_in {"code":"meeting"}
324 ~0h ines update_assignment {"assignment":"meeting","settings":{"title":"meeting","due_at_ms":1788957000000,"submission_types":[5],"post_manually":true,"published":true,"group":"homework","late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"late-days","paid_is_on_time":true,"latest_counts":true},"team_set":"pairs"}}
2310 +0h ines change_grades {"assignment":"meeting","rule":{"scale_from":1000000}}
4393 ~0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":5000,"late_days":2,"late_rule":{"closes_after_seconds":345600,"allowance":"late-days","all_members_pay":true,"paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"punctual","formula":"min(count(on_time(homework)) / 2, 1.5)"},{"name":"score","formula":"total + punctual"}]}}
699 ~0h bob check_in {"code":"final"}
