# Each group has one assignment, so nothing needs a partner.
1 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
2 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
3 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"submission_types":[4],"published":true,"group":"homework"}}
4 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"submission_types":[4],"published":true,"group":"exams"}}
5 +0h ines set_grade {"assignment":"hw-loops","user":"ada","score":400000}
6 +0h ines set_grade {"assignment":"final","user":"ada","score":900000}
7 +0h ines update_grading_policy {"policy":{"columns":[{"name":"mark","formula":"homework / 2 + exams / 2"}],"results":[{"label":"pass","condition":"mark >= 50 and exams >= 40"},{"label":"fail"}]}}
