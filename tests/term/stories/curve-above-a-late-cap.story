# equal-routes: recalculating finds nothing to do (change_grades, frozen Typed)
# Difference { cell: hw-loops/cy, old: Some(90 of 100, Typed 150, attempt 1, frozen), new: Some(40 of 100, Typed 150, attempt 1) }
6206 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
9829 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true}}
5065 +49h root advance {}
1210 +13h root advance {}
2785 +13h root advance {}
8961 +0h cy submit {"assignment":"hw-loops","text":"6"}
1324 +0h ines give_feedback {"assignment":"hw-loops","students":[{"user":"cy","score":1000000}]}
6827 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":2500,"interval":2},"late_days":1,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"late-days"},"allowances":[{"name":"tokens","units":2}],"results":[{"label":"A","condition":"points >= 350"},{"label":"C","condition":"points >= 200"},{"label":"F"}],"show_points":true},"lower":true}
6372 +0h ines change_grades {"assignment":"hw-loops","rule":{"mean":900000}}
