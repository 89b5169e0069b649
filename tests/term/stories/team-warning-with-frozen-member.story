# forecast: the late warning (teammate's cost)
# hw-lists/bob: (1, 50000) against (2, 0)
5513 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"closes_after_seconds":345600,"working_days":true,"allowance":"late-days","latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
5089 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
1161 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
4665 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
832 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true,"team_set":"pairs"}}
9707 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"group":"homework","points_for_submitting":true,"team_set":"pairs"}}
946 +0h ada submit {"assignment":"hw-loops","text":"19"}
4797 +24h root advance {}
6408 +0h ines set_grade {"assignment":"hw-loops","user":"bob","score":900000}
2347 +24h root advance {}
3641 +0h ines post_grades {"assignment":"hw-loops"}
1778 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"team_set":"pairs"},"lower":true}
3575 +6h root advance {}
4838 +0h ada submit {"assignment":"hw-loops","text":"13"}
9322 +0h tom set_grade {"assignment":"hw-loops","user":"ada","score":120000,"only_this_student":true}
642 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"tokens","unit_seconds":172800,"all_members_pay":true},"allowances":[{"name":"tokens","units":2}]}}
9708 +0h ada submit {"assignment":"hw-lists","text":"7"}
