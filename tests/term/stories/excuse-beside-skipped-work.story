# Eli skipped homework that is worth no points. An excuse then costs the A, which must be reported.
3991 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
943 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":4000}}
1680 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true}}
287 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true}}
7147 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788611400000,"lock_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework"}}
5042 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"exams","anonymous_grading":true}}
4156 ~0h eli submit {"assignment":"final","text":"1"}
8043 +0h ines update_assignment {"assignment":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788697800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true}}
8086 ~0h eli submit {"assignment":"hw-loops","text":"1"}
9251 ~0h ines update_assignment {"assignment":"hw-trees","settings":{"title":"hw-trees","due_at_ms":1788611400000,"lock_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework"},"lower":true}
9765 ~0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"finished","formula":"count(done(homework))"}],"results":[{"label":"A","condition":"finished >= 3 and total >= 80"},{"label":"C","condition":"finished >= 1"},{"label":"F"}]}}
5898 +0h eli submit {"assignment":"hw-lists","text":"5"}
6132 ~13h root advance {}
