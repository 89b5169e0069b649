# equal-routes: a score by another command or teammate (import, totals)
# Some(((ada, Total { current: Some(5550), last: Some(5550), letters: [C, C], has_problem: false }, [0, 2]), (ada, Total { current: Some(5550), last: Some(5550), letters: [C, C], has_problem: false }, [2, 2])))
552 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":6000}}
934 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"exams","points_for_submitting":true,"anonymous_grading":true}}
8275 +24h root advance {}
2772 +24h root advance {"leaderless_since_ms":1788350400190}
9797 +1h root advance {}
7975 +0h ines submit_for_student {"assignment":"final","user":"ada","text":"10","reason":"in hospital"}
1507 +0h ines post_grades {"assignment":"final"}
2100 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days","max_units":2,"all_members_pay":true},"allowances":[{"name":"tokens","units":2}]}}
160 +0h tom set_grade {"assignment":"final","user":"ada","score":555000}
