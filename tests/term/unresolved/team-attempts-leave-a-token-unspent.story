# equal-routes: recalculating finds nothing to do (submit, totals) [no score]
# Some(((eli, Total { current: None, last: Some(0), letters: [, F], has_problem: false }, [2, 2]), (eli, Total { current: None, last: Some(0), letters: [, F], has_problem: false }, [2, 1])))
9536 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":4000}}
3934 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":4000}}
2213 +0h ines create_team_set {"name":"pairs","self_sign_up":true}
6504 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788352200000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true,"team_set":"pairs"}}
658 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true,"team_set":"pairs"}}
6299 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788265800000,"lock_at_ms":1788525000000,"submission_types":[1,2],"post_manually":true,"group":"exams","anonymous_grading":true}}
5803 +13h root advance {"disks_full":true}
2126 +24h root advance {"disks_full":false}
4659 +0h ines enroll {"user":"gus","type":1,"section":"A"}
2446 +49h root advance {"disks_full":false}
6936 +24h root advance {"disks_full":false}
8755 +24h root advance {"leaderless_since_ms":1788660000680,"disks_full":false}
1618 +24h root advance {"leaderless_since_ms":1788746400860,"disks_full":false}
835 +13h root advance {"disks_full":false}
1802 +24h root advance {"disks_full":false}
9597 +0h ines update_assignment {"assignment":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1789043400000,"submission_types":[1,2],"post_manually":true,"published":true,"group":"homework","anonymous_grading":true,"team_set":"pairs"},"lower":true}
311 +0h ada submit {"assignment":"hw-lists","text":"12"}
1445 +24h root advance {"disks_full":false}
4778 +0h ada submit {"assignment":"hw-loops","text":"10"}
358 +0h ines set_team {"team_set":"pairs","team":"green","members":["ada","eli","gus"]}
1880 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_days":2,"late_rule":{"steps":[{"deduct":2500,"every_seconds":86400}],"allowance":"tokens","all_members_pay":true,"extensions":{"automatic_seconds":172800,"allowance":"tokens"}},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"top","formula":"sum(best(2, homework))"},{"name":"score","formula":"top / 4 + percent(final) / 2"}],"show_points":true},"lower":true}
9114 +0h ada pledge {"assignment":"hw-lists","files":[{"name":"work.txt","size":2,"digest":"\u000báÖ®cÙØÅÓ\u001aØÚsÑ¡_\u000f4®\u0018ÁÑÚ[Ï÷Ùõ\t"}],"content":{"files":["18"]}}
7629 +0h eli submit {"assignment":"hw-loops","text":"18"}
6519 +0h ada submit {"assignment":"hw-loops","text":"1"}
