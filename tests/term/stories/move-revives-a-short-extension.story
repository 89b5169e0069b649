# absence: moving after a deadline (update_enrollment, Some(Typed))
# (hw-lists/dee, [Some(51.5 of 100, Typed 55.5, attempt 1, posted), Some(49.5 of 100, Typed 55.5, attempt 1, posted)]): (Some(515000), false) against (Some(495000), false)
2569 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"late-days","refuse_unpaid":true,"paid_is_on_time":true,"latest_counts":true,"extensions":{"automatic_seconds":172800}},"allowances":[{"name":"tokens","units":2}]}}
9485 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
3496 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
5944 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
139 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
417 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1}}}
88 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788438600000,"lock_at_ms":1788697800000,"submission_types":[1,2],"published":true,"group":"exams"}}
7857 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":1,"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"allowance":"late-days","all_members_pay":true,"paid_is_on_time":true,"extensions":{"automatic_seconds":172800}},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"passed","formula":"count(max(homework, min(retakes, 70)) >= 70)"}],"results":[{"label":"A","condition":"passed >= 2 and percent(final) >= 80"},{"label":"B","condition":"passed >= 1"},{"label":"F"}]},"lower":true}
7860 +49h root advance {}
1404 +0h ines postpone_dates {"assignments":["redo-loops"],"user":"dee","seconds":86400,"reason":"in hospital"}
3223 +0h dee submit {"assignment":"redo-loops","text":"5"}
8271 +0h ines set_override {"assignment":"redo-loops","section":"B","settings":{"due":{"at_ms":1788813000000}},"reason":"in hospital"}
3729 +0h dee submit {"assignment":"hw-lists","text":"5"}
1031 +0h ines give_feedback {"assignment":"hw-lists","students":[{"user":"dee","score":555000}]}
9980 +0h ines decide_time_request {"assignment":"quiz","user":"dee","grant":true,"answer":"get well"}
