//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::ui::keys::{ADD, BY_SECTION, DELETE, EDIT, PENDING_ONLY};

const EXTENSIONS_GROUP: Group = Group { name: "overrides", title: "Extensions", actions: &[ADD, EDIT, DELETE] };
/// Key bindings for an assignment's list of extensions.
pub const EXTENSIONS_SCOPE: Scope =
    Scope { name: "overrides", title: "Extensions", groups: &[&EXTENSIONS_GROUP, &BY_SECTION, &LIST] };

/// Grants a request for an extension.
pub const GRANT_TIME: Action =
    Action::new("grant", &["y"], "grant", "Grant the extension, or another length.").in_bar();
/// Declines a request for an extension.
pub const DECLINE_TIME: Action = Action::new("decline", &["x"], "decline", "Decline the extension.").in_bar();
const TIME_REQUESTS_GROUP: Group = Group {
    name: "extension-requests",
    title: "Extension requests",
    actions: &[GRANT_TIME, DECLINE_TIME, PENDING_ONLY],
};
/// Key bindings for the list of requests for an extension.
pub const TIME_REQUESTS_SCOPE: Scope = Scope {
    name: "extension-requests",
    title: "Extension requests",
    groups: &[&TIME_REQUESTS_GROUP, &BY_SECTION, &LIST],
};
