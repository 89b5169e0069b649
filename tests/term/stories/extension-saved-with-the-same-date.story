# repetition: restoring a rule restores the scores (set_override, Typed) [score]
# Difference { cell: exam-a/eli, old: Some(5 of 100, Typed 30, attempt 1, posted), new: Some(30 of 100, Typed 30, attempt 1, posted) }
3741 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":2000}}
3597 +0h ines create_assignment {"slug":"exam-a","settings":{"title":"exam-a","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"exams","sections":["A"]}}
8916 +24h root advance {"disks_full":false}
3063 +13h root advance {"disks_full":false}
756 +0h ines set_override {"assignment":"exam-a","user":"eli","settings":{"due":{"at_ms":1788384600000}},"reason":"in hospital","lower":true}
4102 +0h eli submit {"assignment":"exam-a","text":"10"}
9215 +0h ines update_assignment_group {"group":"exams","settings":{"name":"exams","weight":2000,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"working_days":true,"latest_counts":true,"extensions":{"automatic_seconds":172800}}},"lower":true}
6398 +0h ines set_override {"assignment":"exam-a","section":"B","settings":{"due":{"at_ms":1788730200000}},"reason":"in hospital","lower":true}
1358 +0h ines update_assignment {"assignment":"exam-a","settings":{"title":"exam-a","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"exams","sections":["A"]},"lower":true}
1317 +0h ines give_feedback {"assignment":"exam-a","students":[{"user":"eli","score":300000}]}
4656 +0h ines set_override {"assignment":"exam-a","user":"eli","settings":{"due":{"at_ms":1788384600000},"extra_attempts":1,"admitted":true},"reason":"in hospital"}
