//! Actions for late-work requests and regrade requests.

use lectern_tui_kit::action::{Action, Group, LIST, READER_MOVES, Scope};

use super::classroom::BY_SECTION;
use super::{COURSE, TIME_REQUESTS};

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
/// Toggles between showing only undecided late-work requests and showing all of them.
pub const PENDING_ONLY: Action =
    Action::new("pending-only", &["."], "open only", "Show only requests to decide, or all.").in_bar();

/// Opens the course's regrade requests.
pub const REGRADES: Action = Action::new("regrades", &["R"], "regrades", "Show regrade requests.").in_bar();
/// Grants a regrade request, with a new score and a comment.
pub const GRANT: Action =
    Action::new("grant", &["y"], "grant", "Grant the request with a new score and a comment.").in_bar();
/// Declines a regrade request, with a comment.
pub const DENY: Action = Action::new("deny", &["x"], "decline", "Decline the request with a comment.").in_bar();
/// Reassigns a regrade request to another staff member.
pub const REASSIGN: Action =
    Action::new("route", &["m"], "reassign", "Reassign the request to another staff member.").in_bar();
/// Opens the submission that a regrade request refers to.
pub const SEE_WORK: Action =
    Action::new("work", &["w"], "work", "Open the submission, its grade and its feedback.").in_bar();
/// Toggles between showing only the regrade requests assigned to the user and showing all of them.
pub const MINE_ONLY: Action = Action::new("mine-only", &["."], "mine only", "Show only your requests, or all.");
const REGRADES_GROUP: Group =
    Group { name: "regrades", title: "Regrade requests", actions: &[GRANT, DENY, REASSIGN, SEE_WORK, MINE_ONLY] };
/// Key bindings for the list of regrade requests.
pub const REGRADES_SCOPE: Scope =
    Scope { name: "regrades", title: "Regrade requests", groups: &[&REGRADES_GROUP, &BY_SECTION, &LIST] };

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
