# absence: moving after a deadline (import_roster, Some(Typed)) [score]
# (hw-trees/eli, [Some(80 of 100, Typed 80, attempt 0, posted), Some(80 of 100, Typed 80, attempt 0, posted)]): (Some(800000), false) against (None, true)
1577 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
4617 +0h ines create_assignment {"slug":"hw-trees","settings":{"title":"hw-trees","points_possible":1000000,"due_at_ms":1788438600000,"submission_types":[1,2],"published":true,"group":"homework"}}
230 +24h root advance {}
137 +24h root advance {}
830 +13h root advance {}
8064 +0h ines set_override {"assignment":"hw-trees","section":"B","settings":{"due":{}},"reason":"in hospital","lower":true}
9633 +49h root advance {}
5837 +49h root advance {}
4768 +49h root advance {}
7513 +0h ines set_override {"assignment":"hw-trees","user":"eli","settings":{"due":{"at_ms":1789173000000}},"reason":"in hospital","lower":true}
6838 +0h ines set_grade {"assignment":"hw-trees","user":"eli","score":800000}
5808 +0h ines set_override {"assignment":"hw-trees","section":"A","settings":{"due":{"at_ms":1789345800000},"excused":true},"reason":"in hospital"}
737 +49h root advance {}
1785 +0h tom comment_on_line {"assignment":"hw-loops","user":"cy","line":1,"text":"Why?"}
