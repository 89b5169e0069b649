# preview: a bulk change or an import (undo, listed score)
# (hw-lists/ada, Some(400000), Some(55 of 100, Typed 55, attempt 1, posted))
8499 +0h ines create_assignment_group {"slug":"homework","settings":{"name":"homework"}}
6272 +0h ines create_assignment {"slug":"hw-lists","settings":{"title":"hw-lists","points_possible":1000000,"due_at_ms":1788265800000,"submission_types":[1,2],"published":true,"group":"homework"}}
5630 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":500,"every_seconds":86400,"maximum":3000}]},"allowances":[{"name":"tokens","units":2}]}}
4862 +49h root advance {}
7495 +0h ada submit {"assignment":"hw-lists","text":"14"}
7306 +0h lia set_grade {"assignment":"hw-lists","user":"ada","score":550000}
1757 +0h ines update_enrollment {"user":"ada","state":5,"reason":"in hospital"}
9849 +0h ines enroll {"user":"ada","type":1,"section":"B"}
6826 +0h ines update_grading_policy {"policy":{"levels":[{"name":"A","from":9000},{"name":"B","from":7500},{"name":"C","from":5000},{"name":"D","from":2500},{"name":"F"}],"late_rule":{"steps":[{"deduct":2000,"every_seconds":86400,"basis":1}]},"allowances":[{"name":"tokens","units":2}]}}
6277 +0h ines change_grades {"assignment":"hw-lists","rule":{"add":50000,"within_possible":true}}
7766 +0h ines set_override {"assignment":"hw-lists","section":"B","settings":{"due":{"at_ms":1788985800000}},"reason":"in hospital"}
8543 +0h ines change_grades {"assignment":"hw-lists","csv":"student,score\nbob,133\n"}
28 +0h ines change_grades {"undo":"1"}
