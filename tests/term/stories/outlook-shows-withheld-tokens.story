# secrecy: who wrote anonymous work (explain_course_grade.next.conditions.state)
# (tom, submit, Some((explain_course_grade.next.conditions.state, 2 became 3)))
5971 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"allowance":"late-days","paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
8897 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","drop_lowest":1}}
783 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
5178 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
4057 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true}}
339 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788870600000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"retakes","retake":{"allowance":"tokens","units":1},"anonymous_grading":true}}
4519 +0h ines create_assignment {"slug":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"group":"retakes","points_for_submitting":true}}
6709 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[4],"published":true,"group":"exams"}}
1347 +0h ada submit {"assignment":"hw-loops","text":"14"}
5804 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":900000,"due_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"retake":{"allowance":"tokens","units":1}}}
626 +24h root advance {}
1839 +24h root advance {}
2605 +6h root advance {}
745 +24h root advance {}
2690 +24h root advance {}
6268 +0h ines update_assignment {"assignment":"redo-lists","settings":{"title":"redo-lists","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"retakes","points_for_submitting":true}}
4968 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":2500,"interval":2},"late_days":1,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"closes_after_seconds":345600,"allowance":"tokens","refuse_unpaid":true,"paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"passed","formula":"count(max(homework, min(retakes, 70)) >= 70)"}],"results":[{"label":"A","condition":"passed >= 2 and percent(final) >= 80"},{"label":"B","condition":"passed >= 1"},{"label":"F"}]}}
2325 +0h ada submit {"assignment":"redo-loops","text":"3"}
