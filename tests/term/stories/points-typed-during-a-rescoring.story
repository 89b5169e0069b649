# Points that are typed while an edited rubric is still being rescored must not be scaled again.
1 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":500000,"submission_types":[4],"published":true}}
1 +0h ines set_rubric {"assignment":"final","criteria":[{"key":"works","title":"works","points":500000,"scoring":1}]}
1 +0h ines set_marks {"assignment":"final","user":"ada","marks":[{"criterion":"works","points":200000}]}
1 +0h ines set_marks {"assignment":"final","user":"bob","marks":[{"criterion":"works","points":200000}]}
1 +0h ines set_marks {"assignment":"final","user":"cy","marks":[{"criterion":"works","points":200000}]}
1 +0h ines set_marks {"assignment":"final","user":"dee","marks":[{"criterion":"works","points":200000}]}
1 +0h ines set_marks {"assignment":"final","user":"eli","marks":[{"criterion":"works","points":200000}]}
1 +0h ines set_marks {"assignment":"final","user":"fay","marks":[{"criterion":"works","points":200000}]}
1 ~0h ines set_rubric {"assignment":"final","criteria":[{"key":"works","title":"works","points":1000000,"scoring":1}]}
1 ~0h lia set_marks {"assignment":"final","user":"cy","marks":[{"criterion":"works","points":450000}]}
