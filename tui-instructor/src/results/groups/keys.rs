//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::ui::keys::{ADD, DELETE, EDIT};

pub const POLICY: Action =
    Action::new("policy", &["S"], "policy", "Change the grading policy: grade names, lateness, missing work.").in_bar();
const GROUPS_GROUP: Group =
    Group { name: "groups", title: "Groups and weights", actions: &[ADD, EDIT, DELETE, POLICY] };
pub const GROUPS_SCOPE: Scope = Scope { name: "groups", title: "Groups and weights", groups: &[&GROUPS_GROUP, &LIST] };
