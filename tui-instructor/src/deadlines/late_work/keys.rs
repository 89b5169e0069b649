//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, READER_MOVES, Scope};

use crate::ui::keys::{BY_SECTION, COURSE, PENDING_ONLY, REGRADES};

/// Opens the course's requests for an extension.
pub const TIME_REQUESTS: Action =
    Action::new("extension-requests", &["E"], "extensions", "Show students' extension requests.").in_bar();
/// Grants a late-work request, which turns the work into a submission.
pub const ACCEPT: Action = Action::new(
    "accept",
    &["y"],
    "grant",
    "Grant the request. The work becomes a submission, at the time it was sent.",
)
.in_bar();
/// Declines a late-work request. The work is kept but doesn't count.
pub const DECLINE: Action =
    Action::new("decline", &["x"], "decline", "Decline the work. It is kept and does not count.").in_bar();
const REQUESTS_GROUP: Group = Group {
    name: "requests",
    title: "Late-work requests",
    actions: &[ACCEPT, DECLINE, PENDING_ONLY, REGRADES, TIME_REQUESTS],
};
const REQUEST_GROUP: Group = Group { name: "request", title: "Late-work request", actions: &[ACCEPT, DECLINE] };
/// Key bindings for the detail view of a late-work request.
pub const REQUEST_SCOPE: Scope =
    Scope { name: "request", title: "Late-work request", groups: &[&REQUEST_GROUP, &READER_MOVES] };

/// Key bindings for a course's late-work requests tab.
pub const REQUESTS_SCOPE: Scope = Scope {
    name: "requests",
    title: "Course: late-work requests",
    groups: &[&REQUESTS_GROUP, &BY_SECTION, &COURSE, &LIST],
};
