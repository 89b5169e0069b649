# forecast: the outlook (open work) [no score]
# (100, [hw-loops/fay, hw-lists/fay, final/fay, challenge/fay]): B against A
558 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
4015 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
7913 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
5498 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
3782 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
2740 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
9683 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","points_for_submitting":true,"anonymous_grading":true}}
9672 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[4],"published":true,"group":"exams"}}
9634 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"extra","team_set":"pairs"}}
2406 +0h ines postpone_dates {"assignments":["hw-loops"],"section":"B","seconds":259200,"reason":"in hospital"}
4944 +49h root advance {"disks_full":true}
52 +0h ines import_teams {"team_set":"pairs","csv":"team,login_id\nred,eli\n","lower":true}
2769 +0h bob submit {"assignment":"challenge","text":"11"}
2608 +0h ines set_team {"team_set":"pairs","team":"blue","members":["eli","fay"]}
7815 +24h root advance {"leaderless_since_ms":1788440400420,"disks_full":false}
8082 +0h ines extend_for_outage {"extension":{"course":"cs101","reach_seconds":3600,"extra_seconds":88200},"reason":"outage"}
2785 +13h root advance {"disks_full":false}
943 +0h ines update_assignment {"assignment":"challenge","settings":{"title":"challenge","points_possible":500000,"due_at_ms":1788179400000,"submission_types":[1,2],"published":true,"group":"extra","points_for_submitting":true,"team_set":"pairs"}}
2604 +24h root advance {"disks_full":false}
2377 +0h ines set_override {"assignment":"challenge","user":"bob","settings":{},"reason":"in hospital"}
2911 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"late-days","unit_seconds":172800,"all_members_pay":true,"paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}]}}
6319 +0h gus submit {"assignment":"challenge","text":"7"}
