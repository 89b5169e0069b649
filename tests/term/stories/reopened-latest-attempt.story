# repetition: restoring a rule restores the scores (update_assignment, Automatic) [score]
# Difference { cell: quiz/dee, old: Some(5 of 30, Automatic 5, attempt 2, waived), new: Some(0 of 30, Automatic 0, attempt 1) }
1258 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000,"drop_lowest":1}}
30 +0h ines create_assignment_group {"slug":"labs","settings":{"name":"labs","weight":4000}}
7475 +0h ines create_items {"items":[{"kind":1,"prompt":"Q1","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q2","options":[{"text":"yes"},{"text":"no","right":true}],"topics":["loops"],"difficulty":2,"points":100000},{"kind":6,"prompt":"Q3","topics":["loops"],"difficulty":2,"points":100000},{"kind":1,"prompt":"Q4","options":[{"text":"yes","right":true},{"text":"no"}],"topics":["loops"],"difficulty":2,"points":100000}]}
4126 +0h ines create_assignment {"slug":"quiz","settings":{"title":"quiz","due_at_ms":1788265800000,"submission_types":[300],"group":"labs"}}
479 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":200000}],"keep":2,"scores":1,"answers":3}}
6780 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788265800000,"submission_types":[300],"published":true,"group":"labs"}}
7866 +0h dee start_quiz_attempt {"assignment":"quiz"}
425 +0h ines set_quiz {"assignment":"quiz","settings":{"entries":[{"item":1,"points":100000},{"item":2,"points":100000},{"item":3,"points":100000}],"keep":2,"scores":3,"answers":3},"lower":true}
6296 +0h ines end_quiz_attempts {"assignment":"quiz","users":["dee"],"reason":"left"}
631 +0h dee start_quiz_attempt {"assignment":"quiz"}
6341 +0h dee save_answer {"assignment":"quiz","number":3,"answer":{"text":"Because."}}
8471 +0h dee finish_quiz_attempt {"assignment":"quiz"}
616 +0h tom set_marks {"assignment":"quiz","user":"dee","marks":[{"points":50000}],"overall":{"waive_late":true}}
762 +0h ines reopen_quiz_attempts {"assignment":"quiz","selection":{"users":["dee"]},"seconds":600,"reason":"power cut"}
8915 +6h root advance {"disks_full":false}
3860 +0h ines update_assignment {"assignment":"quiz","settings":{"title":"quiz","points_possible":300000,"due_at_ms":1788712200000,"submission_types":[300],"published":true,"group":"homework","points_for_submitting":true,"late_rule":{"allowance":"late-days","max_units":2,"all_members_pay":true,"paid_is_on_time":true,"latest_counts":true}}}
