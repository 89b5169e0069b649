//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, PANEL_KEYS, READER, READER_MOVES, Scope};
use lectern_tui_kit::shared::material;

use crate::ui::keys::{COMMENTS, NEXT_PANEL, TABS};

pub const TO_ASSIGNMENT: Action = Action::new("assignment", &["enter"], "assignment", "Open the assignment.").in_bar();
pub const WHAT_IF: Action = Action::new(
    "what-if",
    &["="],
    "what if …",
    "Try a score for the selected assignment, and see what your grade would be. Nothing is saved.",
)
.in_bar();
pub const CLEAR_WHAT_IF: Action = Action::new("what-is", &["x"], "clear", "Clear the scores that you tried.");
pub const EXPLAIN_GRADE: Action = Action::new(
    "explain",
    &["E"],
    "explain",
    "See how your course grade is calculated, and what the next grade needs.",
)
.in_bar();
pub const GRADES: Group = Group { name: "grades", title: "Grades", actions: &[WHAT_IF, CLEAR_WHAT_IF, EXPLAIN_GRADE] };
pub const REGRADE: Action =
    Action::new("regrade", &["r"], "regrade …", "Ask for a regrade of the selected criterion, or read the answer.")
        .in_bar();
pub const NEXT_FILE: Action =
    Action::new("next-file", &["f"], "next file", "Show the next file of your work or of the grader.").in_bar();
pub const GRADE: Group =
    Group { name: "grade", title: "A grade", actions: &[REGRADE, NEXT_FILE, TO_ASSIGNMENT, NEXT_PANEL] };
pub const GRADES_SCOPE: Scope = Scope { name: "grades", title: "Course: grades", groups: &[&GRADES, &TABS, &LIST] };

pub const COURSE_GRADE_SCOPE: Scope = Scope { name: "course-grade", title: "Course grade", groups: &[&READER_MOVES] };

pub const GRADE_SCOPE: Scope = Scope {
    name: "grade",
    title: "Grade and feedback",
    groups: &[&GRADE, &COMMENTS, &material::FILES, &PANEL_KEYS, &READER],
};
