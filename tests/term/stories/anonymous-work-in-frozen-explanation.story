# secrecy: who wrote anonymous work (explain_scores.scores.steps.points)
# (tom, submit, Some((explain_scores.scores.steps.points, 455000 became 400000)))
5753 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":2,"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"allowance":"tokens"},"allowances":[{"name":"tokens","units":2}]}}
3719 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000,"drop_lowest":1}}
6393 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":2000}}
4581 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
9874 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
1621 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
956 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
9329 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true}}
4743 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1},"team_set":"pairs"}}
2640 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[4],"published":true,"group":"exams"}}
6905 +24h root advance {}
162 +1h root advance {}
9078 +0h dee submit {"assignment":"redo-loops","text":"18"}
7729 +0h cy submit {"assignment":"hw-lists","text":"19"}
3196 +49h root advance {}
2418 +24h root advance {}
3395 +0h cy pledge {"assignment":"hw-loops","files":[{"name":"work.txt","size":3,"digest":"ÍÉi\fèÃCÄ½ècÄB¥Î¥_H¤/Tx*¸\u0010ÇE"}]}
2699 +0h cy put_chunk {"data":"458","digest":"ÍÉi\fèÃCÄ½ècÄB¥Î¥_H¤/Tx*¸\u0010ÇE"}
2072 +0h cy submit {"assignment":"hw-loops","pledge_id":"latest"}
5011 +0h tom set_grade {"assignment":"hw-loops","user":"cy","score":555000}
808 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":1000,"interval":2},"late_days":4,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"tokens","latest_counts":true},"allowances":[{"name":"tokens","units":2}],"results":[{"label":"F","condition":"percent(final) < 40"},{"label":"{letter}"}]}}
9206 +0h cy submit {"assignment":"hw-lists","text":"8"}
