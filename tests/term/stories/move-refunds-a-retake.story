# absence: moving after a deadline (update_enrollment, Some(Typed)) [score]
# (hw-loops/cy, [Some(40 of 100, Typed 90, attempt 1, posted), Some(65 of 100, Typed 90, attempt 1, posted)]): (Some(400000), false) against (Some(650000), false)
8885 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"allowance":"late-days"},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
4621 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
8301 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
8557 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
6034 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
4230 +0h ines create_assignment {"slug":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[4],"group":"retakes","retake":{"allowance":"tokens","units":1}}}
6409 +49h root advance {"disks_full":false}
5839 +0h ines update_assignment {"assignment":"redo-lists","settings":{"title":"redo-lists","points_possible":900000,"due_at_ms":1788881400000,"submission_types":[4],"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1}}}
4461 +0h ines update_assignment_group {"group":"homework","settings":{"name":"homework","drop_highest":1,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"tokens","paid_is_on_time":true}}}
3362 +0h tom set_grade {"assignment":"redo-lists","user":"cy","score":855000}
1414 +0h ines submit_for_student {"assignment":"hw-loops","user":"cy","text":"10","reason":"in hospital"}
7920 +0h tom set_grade {"assignment":"hw-loops","user":"cy","score":900000}
7807 +0h ines set_override {"assignment":"redo-lists","section":"B","settings":{"excused":true},"reason":"in hospital"}
1207 +0h ines enroll {"user":"gus","type":1,"section":"A","invite":true}
