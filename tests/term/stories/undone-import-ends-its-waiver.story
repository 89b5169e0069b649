# repetition: undo restores (change_grades, Automatic) [score]
# Difference { cell: redo-loops/ada, old: Some(60 of 100, Automatic 100, attempt 1), new: Some(100 of 100, Automatic 100, attempt 1, waived) }
284 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}]},"allowances":[{"name":"tokens","units":2}]}}
5755 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
473 +0h ines create_assignment {"slug":"redo-loops","settings":{"title":"redo-loops","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"retakes","points_for_submitting":true}}
5163 +49h root advance {"disks_full":true}
6479 +0h ada pledge {"assignment":"redo-loops","files":[{"name":"work.txt","size":1,"digest":"·H´ëõ7hi0·\u0018ýF\u0006möVé\u0010ÉæGÍVÂ°¹W2"}],"content":{"files":["6"]}}
6207 ~0h ines change_grades {"assignment":"redo-loops","csv":"student,score\nada,30\ncy,30\n"}
