# equal-routes: recalculating finds nothing to do (mark_attendance, not marked as frozen)
# Some(Difference { cell: hw-loops/cy, old: Some(90 of 100, Attendance 100, attempt 1, posted), new: Some(90 of 100, Attendance 100, attempt 1, posted, frozen) })
6383 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
552 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
7629 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
934 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"exams","points_for_submitting":true,"anonymous_grading":true}}
8275 +24h root advance {}
2772 +24h root advance {"leaderless_since_ms":1788350400190}
9797 +1h root advance {}
3078 +0h cy submit {"assignment":"final","text":"16"}
1507 +0h ines post_grades {"assignment":"final"}
2100 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days","max_units":2,"all_members_pay":true},"allowances":[{"name":"tokens","units":2}]}}
2120 +0h tom submit_for_student {"assignment":"hw-loops","user":"cy","text":"2","reason":"in hospital"}
1130 +0h ines mark_attendance {"assignment":"hw-loops","users":["cy"],"presence":1,"section":"B"}
