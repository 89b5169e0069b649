# Ada keeps her posted share until the new criterion is scored.
1 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true}}
2 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1},{"key":"style","title":"style","points":500000,"scoring":1}]}
3 +0h ada submit {"assignment":"hw-loops","text":"7"}
4 +0h ines set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"works","points":500000},{"criterion":"style","points":500000}]}
5 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1},{"key":"style","title":"style","points":500000,"scoring":1},{"key":"docs","title":"docs","points":500000,"scoring":1}]}
