# secrecy: another section's students (list_grade_changes.changes)
# (lia, change_grades, Some((list_grade_changes.changes, null became [{change_id:01M1EDEAGM0000000023000000,at_ms:1788264000020,actor:{user_id:01K40000000000000001000000,username:ines,name:Name of ines},what:imported from a file: final,grades:1}])))
3736 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":4000}}
6774 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[4],"published":true,"group":"exams"}}
6724 +0h ines change_grades {"assignment":"final","csv":"student,score\neli,55.5\n"}
