# A curve never changes the raw score, also after a move from an excused section.
7115 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
5128 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
4912 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"extra"}}
166 +0h ines set_override {"assignment":"challenge","user":"cy","settings":{"due":{"at_ms":1788139800000}},"reason":"in hospital"}
1317 +0h ines set_override {"assignment":"challenge","section":"A","settings":{"excused":true},"reason":"in hospital"}
5354 +0h ines update_enrollment {"user":"cy","lower":true,"section":"B"}
5056 ~0h cy submit {"assignment":"challenge","text":"13"}
9853 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":1000,"interval":2},"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}]},"allowances":[{"name":"tokens","units":2}]}}
9738 +0h ines set_grade {"assignment":"challenge","user":"cy","score":950000}
7778 ~0h ines create_assignment {"slug":"exam-b","settings":{"title":"exam-b","points_possible":1000000,"due_at_ms":1789277400000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"exams","sections":["B"]}}
