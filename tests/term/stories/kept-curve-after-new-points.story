# equal-routes: a new score before or after a curve that it keeps (route 1)
# (hw-loops/eli, 59.5 of 200, Typed 59.5, attempt 0, posted, waived): 616250 against 636250
3448 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
7753 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788611400000,"lock_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework"}}
531 +0h ines set_grade {"assignment":"hw-loops","user":"eli","score":555000,"waive_late":true}
7947 +0h ines change_grades {"assignment":"hw-loops","rule":{"add":20000,"within_possible":true}}
9351 +0h ines update_assignment {"assignment":"hw-loops","settings":{"title":"hw-loops","points_possible":2000000,"due_at_ms":1788611400000,"lock_at_ms":1788870600000,"submission_types":[1,2],"published":true,"group":"homework","late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"working_days":true,"allowance":"late-days","paid_is_on_time":true,"latest_counts":true}}}
90 +0h ines change_grades {"assignment":"hw-loops","rule":{"add":20000}}
