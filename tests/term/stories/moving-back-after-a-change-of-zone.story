# absence: moving after a deadline (import_roster, Some(Typed))
# (hw-loops/eli, [Some(30 of 100, Typed 30, attempt 1, posted), Some(12 of 100, Typed 30, attempt 1, posted)]): (Some(300000), false) against (Some(120000), false)
4451 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}]},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
2037 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
1038 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
5859 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","sections":["B"],"team_set":"pairs"}}
5545 +24h root advance {}
6231 +24h root advance {}
3438 +24h root advance {}
7603 +0h ines submit_for_student {"assignment":"hw-loops","user":"eli","text":"5","submitted_at_ms":1788519600830,"reason":"in hospital"}
115 +0h ines set_override {"assignment":"hw-loops","section":"A","settings":{"due":{"at_ms":1788633000000}},"reason":"in hospital"}
4888 +0h ines update_enrollment {"user":"eli","lower":true,"section":"A"}
6619 +0h ines set_grade {"assignment":"hw-loops","user":"eli","score":300000}
7916 +0h ines update_course {"time_zone":"America/Santiago","lower":true,"keep_times":true}
4286 +49h root advance {}
7268 +0h ines add_quiz_time {"assignment":"quiz","selection":{"everyone":true},"seconds":3600,"reason":"alarm"}
