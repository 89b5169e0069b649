# consent: a posted score falls only on purpose (check_in, Missing)
# Difference { cell: final/cy, old: Some(50 of 100, Missing 50, attempt 0, posted), new: Some(15 of 100, Attendance 15, attempt 0, posted) }
7368 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":5000,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}]},"allowances":[{"name":"tokens","units":2}],"show_points":true}}
5682 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":2000}}
7939 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788438600000,"lock_at_ms":1788697800000,"submission_types":[1,2],"published":true,"group":"exams"}}
2254 +49h root advance {}
8148 ~0h ines open_room_code {"assignment":"final","score":150000}
4069 +0h cy check_in {"code":"final"}
