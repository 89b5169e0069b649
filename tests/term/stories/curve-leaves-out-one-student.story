# Leaving Ada out doesn't make the class's curve a change of her work alone.
1457 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":3,"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"allowance":"late-days","all_members_pay":true,"paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
4723 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
2633 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
7958 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"lock_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
6118 +1h root advance {"disks_full":true}
8005 +24h root advance {"disks_full":false}
8415 +0h ines change_grades {"assignment":"hw-loops","rule":{"at_least":1000000,"within_possible":true,"except_users":["ada"]}}
