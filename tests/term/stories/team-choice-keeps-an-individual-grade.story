# reach: the same command from others stays within their reach (choose_attempt by lia) [score]
# (lia, dee, [Grades, Counted])
3424 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
7730 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
6252 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
6719 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
2106 +0h cy submit {"assignment":"hw-loops","text":"17"}
6693 +0h ines set_grade {"assignment":"hw-loops","user":"dee","score":1100000}
4281 +0h dee submit {"assignment":"hw-loops","text":"6"}
9526 +0h ines set_grade {"assignment":"hw-loops","user":"dee","score":910000,"only_this_student":true}
2225 +0h ines choose_attempt {"assignment":"hw-loops","attempt":1,"user":"cy","reason":"wrong file"}
