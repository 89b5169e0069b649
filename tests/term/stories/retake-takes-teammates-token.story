# equal-routes: recalculating finds nothing to do (mark_attendance, not marked as frozen) [score]
# Some(Difference { cell: hw-lists/bob, old: Some(200 of 200, Automatic 200, attempt 2, posted), new: Some(200 of 200, Automatic 200, attempt 2, posted, frozen) })
5704 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_days":3,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"late-days","unit_seconds":172800,"all_members_pay":true,"latest_counts":true,"extensions":{"automatic_seconds":172800}},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
1146 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
8415 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
7902 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
633 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
5541 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"retakes","anonymous_grading":true,"team_set":"pairs"}}
3230 +0h ines create_assignment {"slug":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[4],"group":"retakes","retake":{"allowance":"tokens","units":1}}}
5534 ~6h root advance {}
9349 ~1h root advance {}
6394 +6h root advance {}
7537 ~0h ines update_assignment {"assignment":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[4],"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1}}}
1823 ~0h ines set_override {"assignment":"hw-lists","section":"A","settings":{"due":{"at_ms":1788571800000}},"reason":"in hospital"}
942 +24h root advance {}
7113 +1h root advance {"leaderless_since_ms":1788397201010}
3686 ~0h cy submit {"assignment":"hw-lists","text":"4"}
3825 +0h ines set_team {"team_set":"pairs","team":"green","members":["bob","cy"],"lower":true}
6227 +0h ines submit_for_student {"assignment":"redo-loops","user":"cy","text":"15","reason":"in hospital"}
6243 ~0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":2000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}],"allowance":"tokens","max_units":2,"all_members_pay":true,"paid_is_on_time":true},"team_set":"pairs"},"lower":true}
4944 ~24h root advance {}
319 +24h root advance {}
8835 ~0h ines update_assignment {"assignment":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1},"anonymous_grading":true,"team_set":"pairs"},"lower":true}
4784 +0h bob submit {"assignment":"hw-lists","text":"9"}
5429 ~0h tom mark_attendance {"assignment":"redo-lists","users":["cy"],"presence":1,"section":"B"}
