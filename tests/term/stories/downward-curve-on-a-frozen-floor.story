# equal-routes: adding points before or after an extension (entered) [score]
# (challenge/fay, 50 of 100, Automatic 100, attempt 1, posted, frozen): 1000000 against 970000
9829 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework","weight":6000,"drop_lowest":1}}
2282 +0h ines create_assignment_group {"slug":"retakes","settings":{"name":"retakes"}}
5432 +0h ines create_assignment_group {"slug":"extra","settings":{"name":"extra","weight":500,"bonus":true}}
7935 +0h ines create_assignment {"slug":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788438600000,"lock_at_ms":1788697800000,"submission_types":[1,2],"published":true,"group":"extra"}}
1446 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late":{"deduct":100,"interval":1,"floor":5000},"late_days":1,"late_rule":{"steps":[{"deduct":100,"every_seconds":3600,"floor":5000}],"allowance":"late-days","all_members_pay":true,"latest_counts":true},"allowances":[{"name":"tokens","units":2}],"columns":[{"name":"improved","formula":"sum(max(homework, retakes))"},{"name":"score","formula":"improved / 3"}]},"lower":true}
403 +24h root advance {"disks_full":true}
7592 +49h root advance {"disks_full":true}
1454 +13h root advance {"disks_full":false}
5919 +1h root advance {"disks_full":false}
5995 +1h root advance {"disks_full":false}
8937 +49h root advance {"disks_full":true}
8320 +0h ines submit_for_student {"assignment":"challenge","user":"fay","text":"5","submitted_at_ms":1788753601070,"reason":"in hospital"}
5290 +0h ines update_assignment {"assignment":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788453000000,"lock_at_ms":1788708600000,"submission_types":[1,2],"published":true,"group":"extra","points_for_submitting":true},"lower":true}
198 +0h ines update_assignment {"assignment":"challenge","settings":{"title":"challenge","points_possible":1000000,"due_at_ms":1788453000000,"lock_at_ms":1788708600000,"submission_types":[1,2],"published":true,"group":"extra"}}
