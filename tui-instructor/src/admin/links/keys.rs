//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

pub const LINK: Action =
    Action::new("link", &["a"], "link", "Add a link from an account to a person at your institution.").in_bar();
pub const UNLINK: Action =
    Action::new("unlink", &["x"], "unlink", "Remove the link and end the account's sign-ins.").in_bar();
const LINKS_GROUP: Group = Group { name: "links", title: "Links", actions: &[LINK, UNLINK] };
/// Key bindings for the list of links between accounts and identity providers.
pub const LINKS_SCOPE: Scope = Scope { name: "links", title: "Links", groups: &[&LINKS_GROUP, &LIST] };
