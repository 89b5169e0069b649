# secrecy: an unposted score (get_assignment.assignment.late_terms.payers.units)
# (cy, set_grade, Some((get_assignment.assignment.late_terms.payers.units, 1 became 2)))
6800 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":1,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days"},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
6404 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
5324 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
316 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
2548 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
3175 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"post_manually":true,"group":"retakes","team_set":"pairs"}}
757 ~49h root advance {}
3326 +49h root advance {"leaderless_since_ms":1788440400330}
2834 +13h root advance {}
9526 +24h root advance {}
6649 ~24h root advance {}
1514 +6h root advance {}
4494 ~49h root advance {"leaderless_since_ms":1788858000920}
9015 +49h root advance {}
9646 +0h ines update_assignment {"assignment":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788352200000,"lock_at_ms":1789122660920,"submission_types":[1,2],"post_manually":true,"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1},"team_set":"pairs"}}
6571 ~0h ines set_override {"assignment":"redo-loops","section":"B","settings":{"excused":true},"reason":"in hospital"}
5092 ~49h root advance {}
7899 ~1h root advance {}
1610 ~13h root advance {}
5757 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":2500,"late_days":1,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"tokens","unit_seconds":172800,"all_members_pay":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"improved","formula":"sum(max(homework, retakes))"},{"name":"score","formula":"improved / 3"}],"show_points":true},"lower":true}
5258 +24h root advance {}
8759 +1h root advance {}
1536 +0h ines submit_for_student {"assignment":"redo-loops","user":"cy","text":"6","submitted_at_ms":1789524001440,"reason":"in hospital"}
4287 +0h ines set_grade {"assignment":"redo-loops","user":"cy","score":300000,"waive_late":true}
