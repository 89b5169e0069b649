//! Actions for an instructor's everyday tasks, such as selecting several rows, typing scores and viewing a student.

use lectern_tui_kit::action::{Action, Group, LIST, PANEL_KEYS, Scope};

use super::{EXPLAIN_GRADE, OVERRIDE};

/// Selects or unselects a row, for an action on several rows.
pub const SELECT_ROW: Action =
    Action::new("select", &["space"], "select", "Select the row, or unselect it. Esc unselects all rows.").in_bar();
/// Makes one copy of the selected assignment, or a series of weekly copies.
pub const DUPLICATE: Action =
    Action::new("duplicate", &["d"], "duplicate", "Duplicate the assignment, or repeat it weekly.").in_bar();
/// Moves the dates of the selected assignments.
pub const MOVE_DATES: Action =
    Action::new("move-dates", &[">"], "move dates", "Move the dates of the selected assignments by some days.")
        .in_bar();
/// Saves everybody's work to a folder.
pub const FETCH_WORK: Action =
    Action::new("fetch", &["E"], "download", "Download all submissions to a folder, with a sheet for grades.");
/// Opens the selected student's page.
pub const STUDENT_PAGE: Action =
    Action::new("student", &["I"], "student", "Show the student's grades, extensions, late days and questions.")
        .in_bar();
/// Excuses students from work.
pub const EXCUSE: Action =
    Action::new("excuse", &["-"], "excuse", "Excuse the selected work, so that it doesn't count.").in_bar();

/// Starts typing scores into the gradebook.
pub const TYPE_SCORES: Action =
    Action::new("type", &["e"], "type scores", "Type scores into the cells. Enter saves one and moves down.").in_bar();
/// Selects the gradebook's first column.
pub const FIRST_COLUMN: Action = Action::new("first-column", &["0"], "first column", "Go to the first column.");
/// Selects the gradebook's last column.
pub const LAST_COLUMN: Action = Action::new("last-column", &["$"], "last column", "Go to the last column.");
/// Moves left by the width of the screen.
pub const PAGE_LEFT: Action = Action::new("page-left", &["["], "page left", "Move left by a page.");
/// Moves right by the width of the screen.
pub const PAGE_RIGHT: Action = Action::new("page-right", &["]"], "page right", "Move right by a page.");

/// Focuses the next panel.
pub const NEXT_PANEL: Action = Action::new("next-panel", &["tab"], "next panel", "Go to the next panel.");

/// Excuses a student from the work that was due before they joined.
pub const EXCUSE_LATE_JOINER: Action =
    Action::new("joined-late", &["J"], "joined late", "Excuse the work that was due before the student joined.")
        .in_bar();
/// Sets a student's extra time in all quizzes.
pub const EXTRA_TIME: Action =
    Action::new("extra-time", &["+"], "extra time", "Give the student extra time in every quiz.").in_bar();
const STUDENT: Group = Group {
    name: "student",
    title: "Student",
    actions: &[OVERRIDE, EXCUSE, EXCUSE_LATE_JOINER, EXTRA_TIME, EXPLAIN_GRADE, SELECT_ROW, NEXT_PANEL],
};
/// Key bindings for a student's page.
pub const STUDENT_SCOPE: Scope = Scope { name: "student", title: "Student", groups: &[&STUDENT, &PANEL_KEYS, &LIST] };
