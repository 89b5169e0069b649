# equal-routes: two steps in the other order (update_assignment and update_assignment_group, Automatic) [score]
# Difference { cell: quiz/eli, old: None, new: Some(0 of 30, Automatic 0, attempt 1) }
3665 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":2000}}
9792 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000}]}
5887 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788265800000,"submission_types":[300],"group":"labs"}}
6715 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":200000},{"item":2,"points":100000}],"keep":2,"scores":3,"answers":3}}
242 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788265800000,"submission_types":[300],"published":true,"group":"labs"}}
5092 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":100,"interval":1,"floor":5000},"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"closes_after_seconds":345600,"allowance":"late-days","latest_counts":true},"allowances":[{"name":"tokens","units":2}]}}
3613 +24h root advance {"disks_full":true}
3401 +0h eli start_quiz_attempt {"assignment":"quiz"}
2792 +0h tom add_quiz_time {"assignment":"quiz","selection":{"everyone":true},"seconds":3600,"reason":"alarm"}
1205 +0h dee start_quiz_attempt {"assignment":"quiz"}
1873 +0h dee save_answer {"assignment":"quiz","number":1,"answer":{"chosen":[2]}}
3853 +49h root advance {"leaderless_since_ms":1788350400610,"disks_full":true}
8265 +24h root advance {"disks_full":false}
3313 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":2500,"interval":2},"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"allowance":"tokens","paid_is_on_time":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"days_off":{"weekend":[3]}},"lower":true}
3616 +1h root advance {"disks_full":false}
752 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788265800000,"submission_types":[300],"published":true,"group":"labs","late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"late-days","paid_is_on_time":true}},"lower":true}
7274 +0h ines update_assignment_group {"group":"labs","settings":{"name":"labs","weight":2000,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"closes_after_seconds":345600,"allowance":"late-days","refuse_unpaid":true,"paid_is_on_time":true}},"lower":true}
