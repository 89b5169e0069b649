//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, READER_MOVES, Scope};

use crate::grading::marking::keys::NEXT_PART;
use crate::messages::to_students::keys::TO_STUDENT;

pub const GRANT: Action =
    Action::new("grant", &["y"], "grant", "Grant the request with a new score and a comment.").in_bar();
pub const DENY: Action = Action::new("deny", &["x"], "decline", "Decline the request with a comment.").in_bar();
pub const REASSIGN: Action =
    Action::new("route", &["m"], "reassign", "Reassign the request to another staff member.").in_bar();
pub const SEE_WORK: Action =
    Action::new("work", &["w"], "work", "Open the submission, its grade and its feedback.").in_bar();
/// The actions that only regrade requests have in the list of requests.
pub const REGRADES_GROUP: Group = Group { name: "regrades", title: "Regrade requests", actions: &[SEE_WORK, REASSIGN] };

pub const REPLY: Action = Action::new("reply", &["r"], "reply", "Write to the student without deciding.").in_bar();
pub const NEXT_REQUEST: Action = Action::new("next", &["n"], "next", "Go to the next pending request.").in_bar();
/// Opens the submission for grading.
pub const GRADE: Action = Action { label: "grade", ..SEE_WORK };
pub const OTHER_PANEL: Action = Action::new(
    "switch-panel",
    &["tab", "left", "right"],
    "other panel",
    "Go to the submission or to the request. Up and down scroll there.",
)
.in_bar();
const REGRADE_GROUP: Group = Group {
    name: "regrade",
    title: "A regrade request",
    actions: &[GRANT, DENY, REPLY, NEXT_REQUEST, NEXT_PART, GRADE, REASSIGN, OTHER_PANEL],
};
pub const REGRADE_SCOPE: Scope =
    Scope { name: "regrade", title: "A regrade request", groups: &[&REGRADE_GROUP, &TO_STUDENT, &READER_MOVES] };
