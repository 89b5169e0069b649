# secrecy: work that I don't have (list_assignments.assignments.late_terms.payers.units) [no score]
# (eli, update_assignment, Some((list_assignments.assignments.late_terms.payers.units, 4 became 3)))
5568 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
6349 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":2000}}
3444 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
575 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
6772 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
4089 +0h ines create_assignment {"slug":"exam-a","settings":{"title":"exam-a","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"exams","sections":["A"],"team_set":"pairs"}}
7056 +24h root advance {}
9470 +0h ada submit {"assignment":"exam-a","text":"3"}
9665 +0h ines enroll {"user":"gus","type":1,"section":"A","invite":true}
5842 +0h ines set_team {"team_set":"pairs","team":"red","members":["bob","dee","eli","gus"]}
954 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":4,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"late-days","latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
7302 +0h ines update_assignment {"assignment":"exam-a","settings":{"title":"exam-a","due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"sections":["A"],"team_set":"pairs"}}
