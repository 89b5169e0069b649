//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, READER_MOVES, Scope};

use crate::grading::regrades::keys::REGRADES_GROUP;
use crate::messages::to_students::keys::TO_LIST;
use crate::ui::keys::{BY_SECTION, COURSE, REGRADES};

pub const GRANT: Action = Action::new("accept", &["y"], "grant", "Grant the request.").in_bar();
pub const DECLINE: Action = Action::new("decline", &["x"], "decline", "Decline the request.").in_bar();
/// Grants the request that is selected in the list.
pub const GRANT_ROW: Action = GRANT.replacing(&[("regrades", "grant"), ("extension-requests", "grant")]);
/// Declines the request that is selected in the list.
pub const DECLINE_ROW: Action = DECLINE.replacing(&[("regrades", "deny"), ("extension-requests", "decline")]);
/// Toggles between showing the requests that wait for the user's decision and showing all of them.
pub const YOURS_ONLY: Action =
    Action::new("pending-only", &["."], "yours/all", "Show only the requests that you have to decide, or all.")
        .replacing(&[("regrades", "mine-only"), ("extension-requests", "pending-only")])
        .in_bar();
pub const EXTENSIONS: Action =
    Action::new("extension-requests", &["E"], "extensions", "Show only extension requests, or all requests.");

const REQUESTS_GROUP: Group =
    Group { name: "requests", title: "Requests", actions: &[GRANT_ROW, DECLINE_ROW, YOURS_ONLY, REGRADES, EXTENSIONS] };
pub const REQUESTS_SCOPE: Scope = Scope {
    name: "requests",
    title: "Course: requests",
    groups: &[&REQUESTS_GROUP, &REGRADES_GROUP, &TO_LIST, &BY_SECTION, &COURSE, &LIST],
};

const REQUEST_GROUP: Group =
    Group { name: "request", title: "An extension or late-work request", actions: &[GRANT, DECLINE] };
pub const REQUEST_SCOPE: Scope =
    Scope { name: "request", title: "An extension or late-work request", groups: &[&REQUEST_GROUP, &READER_MOVES] };
