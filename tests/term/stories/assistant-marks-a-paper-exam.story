# Only a meeting admits guests from other sections.
1 +0h ines create_assignment {"slug":"final","settings":{"title":"final","points_possible":1000000,"submission_types":[4],"published":true}}
1 +0h lia mark_attendance {"assignment":"final","users":["eli"],"presence":1}
