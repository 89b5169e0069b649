//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Group, LIST, Scope};

use crate::ui::keys::{ADD, DELETE, EDIT};

const TERMS_GROUP: Group = Group { name: "terms", title: "Terms", actions: &[ADD, EDIT, DELETE] };
pub const TERMS_SCOPE: Scope = Scope { name: "terms", title: "Terms", groups: &[&TERMS_GROUP, &LIST] };
