//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Group, READER_MOVES, Scope};

use crate::ui::keys::{DELETE, EDIT, EDIT_TOML};

const RUBRIC_GROUP: Group = Group { name: "rubric", title: "Rubric", actions: &[EDIT, DELETE, EDIT_TOML] };
pub const RUBRIC_SCOPE: Scope = Scope { name: "rubric", title: "Rubric", groups: &[&RUBRIC_GROUP, &READER_MOVES] };
