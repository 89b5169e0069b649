//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::messages::to_students::keys::TO_STUDENT;
use crate::ui::keys::BY_SECTION;

pub const POST_ALL: Action =
    Action::new("post-all", &["P"], "post all", "Post the hidden grades of all assignments.").in_bar();
pub const EXPORT_FINAL_GRADES: Action =
    Action::new("export-final", &["R"], "registrar", "Save these grades as a CSV file for the registrar.").in_bar();
pub const SET_FINAL_GRADE: Action = Action::new(
    "set-final",
    &["A"],
    "set grade",
    "Set the student's final grade: a percentage, Incomplete, Withdrawn or pass/fail.",
)
.in_bar();
pub const WARNINGS: Action = Action::new("warnings", &["!"], "warnings", "Show all warnings in full.");
const FINAL_GRADES_GROUP: Group = Group {
    name: "final-grades",
    title: "Final grades",
    actions: &[POST_ALL, SET_FINAL_GRADE, EXPORT_FINAL_GRADES, WARNINGS],
};
pub const FINAL_GRADES_SCOPE: Scope = Scope {
    name: "final-grades",
    title: "Final grades",
    groups: &[&FINAL_GRADES_GROUP, &BY_SECTION, &TO_STUDENT, &LIST],
};
