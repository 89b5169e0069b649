//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, READER_MOVES, Scope};

use crate::grading::regrades::keys::REGRADES_GROUP;
use crate::messages::email::keys::BY_EMAIL;
use crate::ui::keys::{BY_SECTION, COURSE, REGRADES};

/// Opens the form that grants a request.
pub const GRANT: Action = Action::new("accept", &["y"], "grant", "Grant the request.").in_bar();
/// Opens the form that declines a request.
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
/// Shows the course's extension requests, without its other requests.
pub const EXTENSIONS: Action =
    Action::new("extension-requests", &["E"], "extensions", "Show only extension requests, or all requests.");

const REQUESTS_GROUP: Group =
    Group { name: "requests", title: "Requests", actions: &[GRANT_ROW, DECLINE_ROW, YOURS_ONLY, REGRADES, EXTENSIONS] };
/// Key bindings for a course's requests tab.
pub const REQUESTS_SCOPE: Scope = Scope {
    name: "requests",
    title: "Course: requests",
    groups: &[&REQUESTS_GROUP, &REGRADES_GROUP, &BY_EMAIL, &BY_SECTION, &COURSE, &LIST],
};

const REQUEST_GROUP: Group =
    Group { name: "request", title: "An extension or late-work request", actions: &[GRANT, DECLINE] };
/// Key bindings for the page of an extension request or a late-work request.
pub const REQUEST_SCOPE: Scope =
    Scope { name: "request", title: "An extension or late-work request", groups: &[&REQUEST_GROUP, &READER_MOVES] };
