//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, PANEL_KEYS, Scope};

use crate::messages::to_students::keys::TO_STUDENT;
use crate::ui::keys::{EXCUSE, EXPLAIN_GRADE, NEXT_PANEL, OVERRIDE, SELECT_ROW};

pub const EXCUSE_LATE_JOINER: Action =
    Action::new("joined-late", &["J"], "joined late", "Excuse the work that was due before the student joined.")
        .in_bar();
pub const EXTRA_TIME: Action =
    Action::new("extra-time", &["+"], "extra time", "Give the student extra time in every quiz.").in_bar();
const STUDENT: Group = Group {
    name: "student",
    title: "Student",
    actions: &[OVERRIDE, EXCUSE, EXCUSE_LATE_JOINER, EXTRA_TIME, EXPLAIN_GRADE, SELECT_ROW, NEXT_PANEL],
};
pub const STUDENT_SCOPE: Scope =
    Scope { name: "student", title: "Student", groups: &[&STUDENT, &PANEL_KEYS, &TO_STUDENT, &LIST] };
