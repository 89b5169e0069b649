# consent: a posted score falls only on purpose (update_assignment, Typed) [score]
# Difference { cell: final/ada, old: Some(100 of 0, Typed 100, attempt 1, posted), new: Some(99 of 10, Typed 100, attempt 1, posted) }
1932 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
1720 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"group":"exams"}}
6809 +49h root advance {"disks_full":true}
9078 +49h root advance {"disks_full":false}
614 +0h ines update_assignment {"assignment":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788697800000,"submission_types":[1,2],"published":true,"group":"exams"}}
362 +24h root advance {"disks_full":false}
4817 +0h ada submit {"assignment":"final","text":"10"}
3308 +0h lia give_feedback {"assignment":"final","students":[{"user":"ada","score":1000000}],"keep_curve":true}
7928 +0h ines update_assignment {"assignment":"final","settings":{"title":"final","due_at_ms":1788697800000,"lock_at_ms":1788877800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"exams","late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}]}},"lower":true}
5476 +0h ines update_assignment {"assignment":"final","settings":{"title":"final","points_possible":100000,"due_at_ms":1788697800000,"lock_at_ms":1788877800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"exams","late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}]}}}
