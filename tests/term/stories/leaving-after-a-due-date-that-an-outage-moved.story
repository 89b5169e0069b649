# absence: leaving and returning (change_grades, Some(Missing)) [score]
# (final/gus, [Some(0 of 100, Missing 0, attempt 0), None]): (Some(0), false) against (None, false)
851 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
9110 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"exams"}}
9602 ~49h root advance {"leaderless_since_ms":1788350400420,"disks_full":true}
2773 ~0h ines import_roster {"enrollments_csv":"course_id,user_id,role,section_id,status\ncs101,sis-gus,student,A,active\n","lower":true}
5548 +24h root advance {"disks_full":false}
133 +0h ines change_grades {"assignment":"final","rule":{"missing":0}}
