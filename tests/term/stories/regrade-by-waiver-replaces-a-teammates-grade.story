# Only a waiver lifts Cy above 0. That raise must not replace Ada's earlier grade.
1573 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
8758 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
20 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
8345 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
9123 +13h root advance {}
1736 +49h root advance {}
2460 +49h root advance {}
6301 +6h root advance {}
3043 +6h root advance {}
8104 ~49h root advance {}
2681 +0h tom set_grade {"assignment":"hw-trees","user":"ada","score":900000,"waive_late":true}
8602 +0h ines set_team {"team_set":"pairs","team":"green","members":["ada","cy"]}
3540 +0h cy submit {"assignment":"hw-trees","text":"10"}
9625 +0h ines give_feedback {"assignment":"hw-trees","students":[{"user":"cy","score":555000}]}
2007 ~0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","due_at_ms":1788665400000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}]},"team_set":"pairs"}}
