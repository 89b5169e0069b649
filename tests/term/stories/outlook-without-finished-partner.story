# forecast: the outlook (open work)
# (99, [hw-lists/ada]): C against A
782 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
202 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
1834 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
2061 +24h root advance {}
3181 +0h ines give_units {"user":"ada","allowance":"late-days","units":2,"reason":"in hospital"}
8432 +24h root advance {}
6801 ~0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"late-days","max_units":2,"all_members_pay":true,"paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"punctual","formula":"min(count(on_time(homework)) / 2, 1.5)"},{"name":"score","formula":"total + punctual"}],"show_points":true},"lower":true}
7611 +24h root advance {}
9767 +0h cy submit {"assignment":"hw-lists","text":"0"}
8530 +0h ines set_team {"team_set":"pairs","team":"green","members":["ada","cy"]}
7437 +0h ines give_units {"user":"bob","allowance":"tokens","units":2,"reason":"in hospital"}
