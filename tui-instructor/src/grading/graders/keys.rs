//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Group, ROWS, Scope};

use crate::ui::keys::EDIT;

const GRADERS_GROUP: Group = Group { name: "graders", title: "Graders", actions: &[EDIT] };
pub const GRADERS_SCOPE: Scope = Scope { name: "graders", title: "Graders", groups: &[&GRADERS_GROUP, &ROWS] };
