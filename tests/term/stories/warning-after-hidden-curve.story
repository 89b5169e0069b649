# secrecy: an unposted score (list_assignments.assignments.late_terms.payers.units)
# (ada, change_grades, Some((list_assignments.assignments.late_terms.payers.units, 1 became 0)))
9945 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":4,"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"allowance":"tokens","max_units":2,"paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
4501 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
719 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
268 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true,"team_set":"pairs"}}
622 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}]}
2500 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
5139 +0h ines set_override {"assignment":"hw-loops","section":"A","settings":{"due":{"at_ms":1788093000000}},"reason":"in hospital","lower":true}
4332 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":500000,"due_at_ms":1788665400000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"late-days","paid_is_on_time":true,"latest_counts":true},"anonymous_grading":true,"team_set":"pairs"},"lower":true}
2803 +24h root advance {}
6383 +0h ada submit {"assignment":"hw-lists","text":"18"}
6647 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":500000,"due_at_ms":1788319800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","late_rule":{"allowance":"late-days","refuse_unpaid":true,"all_members_pay":true,"paid_is_on_time":true,"latest_counts":true},"anonymous_grading":true,"team_set":"pairs"},"lower":true}
3555 +1h root advance {"leaderless_since_ms":1788350400750}
7881 +24h root advance {}
1747 +0h ines submit_for_student {"assignment":"hw-loops","user":"ada","text":"13","reason":"in hospital"}
7326 +0h ines set_grade {"assignment":"hw-lists","user":"ada","score":277500,"waive_late":true}
5267 +0h ines set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"works","levels":["full"]}]}
3314 +0h ines change_grades {"assignment":"hw-loops","rule":{"at_least":400000}}
