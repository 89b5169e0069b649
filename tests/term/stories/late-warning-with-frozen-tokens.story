# forecast: the late warning (own cost)
# hw-trees/gus: (1, 50000) against (0, 100000)
6934 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"late-days","unit_seconds":172800,"max_units":2,"paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}]}}
1646 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
6413 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
184 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
3724 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"group":"homework","points_for_submitting":true,"team_set":"pairs"}}
6344 +24h root advance {}
9843 ~24h root advance {}
2811 ~24h root advance {}
8902 ~0h ines enroll {"user":"gus","type":1,"section":"B"}
5382 +6h root advance {}
8535 ~0h ines set_team {"team_set":"pairs","team":"green","members":["bob","fay","gus"]}
8938 ~0h ines update_assignment {"assignment":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"tokens"},"team_set":"pairs"},"lower":true}
6890 ~0h gus submit {"assignment":"hw-lists","text":"13"}
4191 +49h root advance {}
8499 +0h lia submit_for_student {"assignment":"hw-trees","user":"bob","text":"13","submitted_at_ms":1788717601360,"reason":"in hospital"}
1572 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":100,"interval":1,"floor":5000},"late_days":2,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"tokens","unit_seconds":172800,"paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":1}],"columns":[{"name":"finished","formula":"count(done(homework))"}],"results":[{"label":"A","condition":"finished >= 3 and total >= 80"},{"label":"C","condition":"finished >= 1"},{"label":"F"}]}}
1671 +0h gus submit {"assignment":"hw-trees","text":"6"}
