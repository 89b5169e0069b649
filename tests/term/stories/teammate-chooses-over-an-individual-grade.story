# reach: the sender stays within reach (choose_attempt by a student) [score]
# (ada, bob, [Grades, Counted])
929 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
5515 +0h ines set_team {"team_set":"pairs","team":"red","members":["ada","bob"]}
8521 +0h ines create_assignment {"slug":"survey","settings":{"title":"survey","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"post_manually":true,"published":true,"team_set":"pairs"}}
1709 +0h bob pledge {"assignment":"survey","files":[{"name":"work.txt","size":2,"digest":"+Çï_DñºÑV,\u001d@ÔQõ\u0010-i\n0,­«2ÿØëô ß"}],"content":{"files":["17"]}}
1900 +0h ines set_grade {"assignment":"survey","user":"bob","score":950000}
1289 +0h bob submit {"assignment":"survey","text":"5"}
6856 +0h ines change_grades {"assignment":"survey","csv":"student,score\nbob,80\n","keep_curve":true,"may_be_raw":true}
2691 +0h lia set_grade {"assignment":"survey","user":"bob","score":950000,"only_this_student":true,"keep_curve":true}
4822 +0h ada choose_attempt {"assignment":"survey","attempt":1}
