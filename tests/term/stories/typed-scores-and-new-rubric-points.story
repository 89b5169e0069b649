# Scores by criteria, typed and imported all go from 80 of 100 to 8 of 10.
1 +0h ines create_assignment {"slug":"hw-loops","settings":{"title":"hw-loops","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true}}
2 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":500000,"scoring":1},{"key":"style","title":"style","points":500000,"scoring":1}]}
3 +0h ada submit {"assignment":"hw-loops","text":"7"}
4 +0h bob submit {"assignment":"hw-loops","text":"7"}
5 +0h cy submit {"assignment":"hw-loops","text":"7"}
6 +0h ines set_marks {"assignment":"hw-loops","user":"ada","marks":[{"criterion":"works","points":400000},{"criterion":"style","points":400000}]}
7 +0h ines set_grade {"assignment":"hw-loops","user":"bob","score":800000}
8 +0h ines change_grades {"assignment":"hw-loops","csv":"student,score\ncy,80\n"}
9 +0h ines set_rubric {"assignment":"hw-loops","criteria":[{"key":"works","title":"works","points":50000,"scoring":1},{"key":"style","title":"style","points":50000,"scoring":1}]}
