# equal-routes: an individual grade and back (entered) [score]
# (hw-lists/dee, cy): Some(1000000) against Some(950000)
5637 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
8744 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
3412 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
3563 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"group":"homework","team_set":"pairs"}}
8709 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":200000}]},{"key":"style","title":"style","points":500000,"scoring":3,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":100000}]}]}
554 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"},"lower":true}
2462 +0h ines change_grades {"assignment":"hw-lists","rule":{"at_least":700000,"within_possible":true}}
3488 +24h root advance {"disks_full":false}
9872 +24h root advance {"disks_full":false}
5217 +49h root advance {"disks_full":false}
4022 +0h dee submit {"assignment":"hw-lists","text":"4"}
6065 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":1000,"interval":2},"missing_percent":5000,"late_days":2,"late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days","max_units":2,"all_members_pay":true,"paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"results":[{"label":"12","condition":"total >= 90"},{"label":"7","condition":"total >= 50"},{"label":"-3"}],"show_points":true}}
9385 +0h ines set_grade {"assignment":"hw-lists","user":"dee","score":950000,"waive_late":true,"keep_curve":true}
5269 +0h tom set_marks {"assignment":"hw-lists","user":"dee","marks":[{"criterion":"works","levels":["full"]},{"criterion":"style","levels":["full"]}]}
