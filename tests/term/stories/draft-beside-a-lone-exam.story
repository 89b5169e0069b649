# The final is combined with every homework, and a draft in its group doesn't change that.
1 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
2 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams"}}
3 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"submission_types":[4],"published":true,"group":"homework"}}
4 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"submission_types":[4],"published":true,"group":"homework"}}
5 +0h ines update_grading_policy {"policy":{"columns":[{"name":"score","formula":"mean(max(homework, exams))"}]}}
6 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"submission_types":[4],"published":true,"group":"exams"}}
7 +0h ines set_grade {"assignment":"hw-loops","user":"ada","score":400000}
8 +0h ines set_grade {"assignment":"hw-lists","user":"ada","score":500000}
9 +0h ines set_grade {"assignment":"final","user":"ada","score":900000}
