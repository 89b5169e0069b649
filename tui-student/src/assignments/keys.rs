//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{
    Action, FIND, Group, LIST, NEXT_MATCH, OPEN, PANEL_KEYS, PREVIOUS_MATCH, READER_MOVES, Scope,
};
use lectern_tui_kit::shared::material;

use crate::exams::keys::TIMED;
use crate::quizzes::keys::DURING_AN_ATTEMPT;
use crate::ui::keys::{MORE_TIME, START, TABS, TESTS};

pub const WRITE: Action = Action::new("write", &["e"], "write", "Write your answer as a draft.").in_bar();
pub const PICK_FILES: Action =
    Action::new("files", &["f"], "submit files", "Choose files or a directory to submit.").in_bar();
pub const ASK: Action = Action::new("ask", &["a"], "ask", "Ask a question about this assignment.").in_bar();
pub const SWITCH_FOCUS: Action = Action::new(
    "switch",
    &["tab", "shift-tab"],
    "next panel",
    "Switch between the text and the list of attempts and files.",
);
pub const WITHDRAW: Action = Action::new("withdraw", &["x"], "withdraw", "Cancel an unfinished upload.");
pub const CHOOSE_ATTEMPT: Action = Action::new(
    "choose",
    &["*"],
    "make it count",
    "Make the selected attempt count instead of your latest on-time attempt.",
);
pub const TEAM: Action = Action::new("team", &["M"], "team", "Show your team, or join one.");
pub const FEEDBACK: Action =
    Action::new("feedback", &["v"], "feedback", "View the grade, the rubric and the comments on your work.").in_bar();
pub const ASSIGNMENT: Group = Group {
    name: "assignment",
    title: "An assignment",
    actions: &[
        FEEDBACK,
        WRITE,
        PICK_FILES,
        TESTS,
        START,
        OPEN,
        SWITCH_FOCUS,
        MORE_TIME,
        ASK,
        TEAM,
        CHOOSE_ATTEMPT,
        WITHDRAW,
        FIND,
        NEXT_MATCH,
        PREVIOUS_MATCH,
    ],
};
pub const ASSIGNMENTS_SCOPE: Scope =
    Scope { name: "assignments", title: "Course: assignments", groups: &[&TABS, &LIST] };

pub const ASSIGNMENT_SCOPE: Scope = Scope {
    name: "assignment",
    title: "Assignment",
    groups: &[&ASSIGNMENT, &material::LINKS, &material::FILES, &TIMED, &DURING_AN_ATTEMPT, &PANEL_KEYS, &READER_MOVES],
};
