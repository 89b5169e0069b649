# repetition: restoring a rule restores the scores (update_assignment, Typed)
# Difference { cell: survey/cy, old: Some(12 of 50, Typed 15, attempt 1, posted), new: Some(15 of 50, Typed 15, attempt 1, posted) }
8492 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":2000}}
915 +0h ines create_assignment {"slug":"survey","settings":{"title":"survey","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true}}
4497 +13h root advance {}
601 +13h root advance {}
4325 +49h root advance {}
2199 +49h root advance {}
5887 +49h root advance {}
8118 +0h ines update_assignment {"assignment":"survey","settings":{"title":"survey","points_possible":500000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true}}
7017 +0h ines postpone_dates {"assignments":["survey"],"section":"B","seconds":86400,"reason":"in hospital"}
5637 +0h ines update_enrollment {"user":"cy","section":"B"}
9951 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}]},"allowances":[{"name":"tokens","units":1}],"days_off":{"weekend":[3]},"columns":[{"name":"punctual","formula":"min(count(on_time(homework)) / 2, 1.5)"},{"name":"score","formula":"total + punctual"}],"show_points":true},"lower":true}
1884 +0h ines update_enrollment {"user":"cy","section":"B","more_sections":["A"]}
6261 +0h cy submit {"assignment":"survey","text":"5"}
5030 +0h tom set_grade {"assignment":"survey","user":"cy","score":150000,"attempt":1}
1238 +0h ines update_assignment {"assignment":"survey","settings":{"title":"survey","points_possible":500000,"due_at_ms":1789043400000,"submission_types":[1,2],"published":true,"prerequisite":"count(homework >= 50) >= 1"}}
