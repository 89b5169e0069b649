# forecast: the late warning (own cost)
# challenge/fay: (0, 200000) against (1, 100000)
6339 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"closes_after_seconds":345600,"allowance":"late-days","paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}]}}
9006 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000,"drop_lowest":1}}
7276 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":2000}}
3373 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
594 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
7942 +0h ines set_team {"team_set":"pairs","team":"blue","members":["cy","dee"]}
4315 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"published":true,"group":"homework","points_for_submitting":true,"team_set":"pairs"}}
8574 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788870600000,"lock_at_ms":1789129800000,"submission_types":[1,2],"published":true,"group":"extra","team_set":"pairs"}}
6349 +0h ines give_units {"user":"dee","allowance":"late-days","units":-1,"reason":"in hospital"}
9097 ~0h ada submit {"assignment":"final","text":"1"}
3867 ~0h ada submit {"assignment":"hw-lists","text":"19"}
1992 +0h ines import_roster {"enrollments_csv":"course_id,user_id,role,section_id,status\ncs101,sis-ada,student,B,active\n","lower":true}
4421 +0h eli join_team {"team_set":"pairs","team":"green"}
9033 ~0h eli leave_team {"team_set":"pairs"}
7587 +49h root advance {}
8514 +0h ines give_units {"user":"ada","allowance":"late-days","units":1,"reason":"in hospital"}
3068 ~6h root advance {}
4854 +0h ines update_course {"time_zone":"Asia/Tokyo","keep_times":true}
8606 ~0h ines update_enrollment {"user":"ada","state":4,"reason":"in hospital"}
7845 ~0h ines update_course {"state":3}
7518 +0h ines open_room_code {"assignment":"meeting"}
6562 ~0h dee check_in {"code":"meeting"}
224 +0h eli check_in {"code":"meeting"}
9647 ~0h ines update_course {"state":2}
6006 ~0h dee join_team {"team_set":"pairs","team":"red"}
7051 ~0h dee leave_team {"team_set":"pairs"}
1931 +6h root advance {}
2562 +0h ines update_course {"state":3}
8170 +0h ines open_room_code {"assignment":"meeting","section":"B"}
3132 +0h bob check_in {"code":"meeting"}
7830 ~0h gus check_in {"code":"meeting"}
1573 +0h ines update_course {"state":2}
4191 ~0h ines set_grade {"assignment":"hw-lists","user":"ada","score":1010000}
8214 +13h root advance {}
9705 ~0h ada submit {"assignment":"hw-lists","text":"17"}
4010 ~0h ada answer_invitation {"accept":true}
2524 ~0h ada submit {"assignment":"hw-lists","text":"14"}
9190 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}],"working_days":true,"allowance":"late-days","unit_seconds":172800},"allowances":[{"name":"tokens","units":2}]}}
853 ~0h ines set_grade {"assignment":"meeting","user":"ada","score":950000}
3627 +0h ada submit {"assignment":"challenge","text":"8"}
2701 +1h root advance {}
3773 +0h ines update_assignment {"assignment":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788838200000,"lock_at_ms":1789097400000,"submission_types":[1,2],"published":true,"group":"extra","late_rule":{"steps":[{"deduct":1000,"every_seconds":86400}],"allowance":"late-days","all_members_pay":true,"paid_is_on_time":true},"team_set":"pairs"}}
1690 ~0h cy submit {"assignment":"challenge","text":"5"}
7182 ~0h ada choose_attempt {"assignment":"hw-lists","attempt":1}
1432 ~1h root advance {}
4964 ~0h lia submit_for_student {"assignment":"final","user":"ada","text":"14","reason":"in hospital"}
6134 ~0h ines delete_team {"team_set":"pairs","team":"green"}
2119 ~0h ines update_assignment {"assignment":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788147000000,"submission_types":[1,2],"published":true,"group":"exams"}}
8198 ~0h ines import_roster {"enrollments_csv":"course_id,user_id,role,section_id,status\ncs101,sis-cy,student,A,inactive\n","lower":true}
4185 +24h root advance {}
3877 +0h tom submit_for_student {"assignment":"hw-lists","user":"eli","text":"1","submitted_at_ms":1788537600750,"reason":"in hospital"}
3748 ~0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"working_days":true,"allowance":"late-days"},"allowances":[{"name":"tokens","units":2}]}}
5406 +0h ines update_enrollment {"user":"eli","extra_time_percent":25}
129 ~0h eli submit {"assignment":"hw-lists","text":"18"}
1350 +0h ines update_enrollment {"user":"eli","state":3,"reason":"in hospital"}
7374 +0h ines set_final_grade {"user":"fay","percent":8000,"reason":"agreed"}
2714 ~0h dee submit {"assignment":"hw-lists","text":"9"}
5762 ~0h lia choose_attempt {"assignment":"hw-lists","user":"bob","reason":"wrong file"}
9083 ~0h ines update_enrollment {"user":"cy","state":2,"lower":true}
763 +49h root advance {}
7774 +49h root advance {}
8500 +0h ines draw_teams {"team_set":"pairs","size":2}
4641 ~0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":3,"late_rule":{"steps":[{"deduct":1000,"floor":4000},{"after_seconds":172800,"cap":4000}],"allowance":"late-days","max_units":2,"all_members_pay":true,"paid_is_on_time":true},"allowances":[{"name":"tokens","units":2}]}}
3008 +0h ines update_assignment_group {"group":"exams","settings":{"name":"exams","weight":2000,"drop_lowest":1,"late_rule":{"allowance":"late-days","refuse_unpaid":true,"paid_is_on_time":true,"latest_counts":true}}}
2862 ~0h fay submit {"assignment":"challenge","text":"15"}
