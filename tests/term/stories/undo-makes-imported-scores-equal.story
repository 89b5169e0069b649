# After the undo, Ada's imported score equals Bob's, and is the team's again.
5781 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000}}
7693 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
5664 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
4666 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788438600000,"lock_at_ms":1788697800000,"submission_types":[1,2],"published":true,"group":"homework","team_set":"pairs"}}
5674 +0h ines enroll {"user":"gus","type":1,"section":"A"}
2663 +0h ines set_rubric {"assignment":"hw-lists","criteria":[{"key":"works","title":"works","points":500000,"scoring":1,"levels":[{"key":"full","title":"full","points":500000},{"key":"part","title":"part","points":300000}]}],"reason":"fairer"}
1581 +0h ines set_marks {"assignment":"hw-lists","user":"ada","marks":[{"criterion":"works","points":400000}],"overall":{"adjustment":50000}}
5742 +0h tom change_grades {"assignment":"hw-lists","csv":"student,score\nada,47.5\n"}
7619 +0h ines set_grade {"assignment":"hw-lists","user":"bob","score":475000}
2698 +0h tom change_grades {"assignment":"hw-lists","csv":"student,score\nbob,27.75\nfay,27.75\ngus,27.75\n"}
