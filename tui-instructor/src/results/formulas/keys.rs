//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, READER_MOVES, Scope};

use crate::messages::to_students::keys::TO_STUDENT;
use crate::ui::keys::{ADD, BY_SECTION, DELETE, EDIT};

/// Opens the assignment's extensions, where the staff can waive the prerequisite for a student.
pub const WAIVE_PREREQUISITE: Action =
    Action::new("overrides", &["o"], "extensions", "Show the extensions. One can waive the prerequisite.").in_bar();
const ADMISSIONS_GROUP: Group = Group { name: "admissions", title: "Admission", actions: &[WAIVE_PREREQUISITE] };
pub const ADMISSIONS_SCOPE: Scope =
    Scope { name: "admissions", title: "Admission", groups: &[&ADMISSIONS_GROUP, &BY_SECTION, &TO_STUDENT, &LIST] };

pub const RESULT_TABLE: Action =
    Action::new("result-table", &["r"], "result table", "Change the table that gives the course grade.").in_bar();
pub const CAP: Action = Action::new("cap", &["<"], "cap", "Add a column that caps a value.").in_bar();
pub const BEST_OF: Action =
    Action::new("best-of", &["b"], "best of", "Add a column with the best of several assignments or groups.").in_bar();
/// Changes the result table so that passing the course requires a minimum in one assignment or group.
pub const HURDLE: Action =
    Action::new("hurdle", &["h"], "hurdle", "Require a minimum in one assignment or group to pass.").in_bar();
const FORMULAS_GROUP: Group =
    Group { name: "formulas", title: "Formulas", actions: &[ADD, EDIT, RESULT_TABLE, CAP, BEST_OF, HURDLE, DELETE] };
pub const FORMULAS_SCOPE: Scope = Scope { name: "formulas", title: "Formulas", groups: &[&FORMULAS_GROUP, &LIST] };

pub const AS_STUDENT: Action =
    Action::new("as-student", &["v"], "student's view", "Leave out the hidden grades, or include them again.").in_bar();
const COURSE_GRADE: Group = Group { name: "course-grade", title: "Course grade", actions: &[AS_STUDENT] };
pub const COURSE_GRADE_SCOPE: Scope =
    Scope { name: "course-grade", title: "Course grade", groups: &[&COURSE_GRADE, &READER_MOVES] };
