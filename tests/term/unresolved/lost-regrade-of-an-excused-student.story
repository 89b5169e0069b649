# preview: only a surprise gets a warning (set_grade) [no score]
# (hw-loops/ada, ReplacesTyped, Some(115 of 100, Typed 115, attempt 1), Some(0 of 100, Typed 0, attempt 1, waived))
8905 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
7467 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
6994 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"lock_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
2052 +0h ada submit {"assignment":"hw-loops","text":"3"}
2221 +0h ines set_grade {"assignment":"hw-loops","user":"ada","score":1100000,"attempt":1}
8652 +0h ada request_regrade {"assignment":"hw-loops","body":"Please look again."}
4536 +0h ines set_override {"assignment":"hw-loops","user":"ada","settings":{"excused":true},"reason":"in hospital"}
4278 +0h ines decide_regrade {"number":1,"grant":true,"body":"Yes.","entered_score":1150000}
4657 +0h ines post_grades {"assignment":"hw-loops","hide":true}
9626 +0h lia set_grade {"assignment":"hw-loops","user":"ada","waive_late":true}
