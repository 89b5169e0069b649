# repetition: restoring a rule restores the scores (set_override, Missing)
# Difference { cell: final/cy, old: None, new: Some(0 of 100, Missing 0, attempt 0, posted) }
3844 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"missing_percent":0,"late_rule":{"steps":[{"deduct":200,"every_seconds":86400,"basis":2}],"working_days":true},"allowances":[{"name":"tokens","units":2}]}}
4306 +0h ines create_assignment_group {"slug":"exams","settings":{"name":"exams","weight":2000}}
2308 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"due_at_ms":1788611400000,"submission_types":[1,2],"published":true,"group":"exams"}}
8960 +13h root advance {}
2439 +1h root advance {}
2477 +24h root advance {}
2200 +13h root advance {}
2844 +13h root advance {}
3939 +49h root advance {}
5531 +0h ines set_override {"assignment":"final","user":"cy","settings":{"due":{"at_ms":1788931800000}},"reason":"in hospital"}
885 +6h root advance {}
8023 +0h ines set_override {"assignment":"final","section":"A","settings":{"due":{"at_ms":1788953400000}},"reason":"in hospital","lower":true}
544 +6h root advance {}
2513 +13h root advance {}
9742 +24h root advance {}
500 +24h root advance {}
554 +0h ines set_override {"assignment":"final","user":"cy","settings":{"due":{"at_ms":1788859800000}},"reason":"in hospital"}
