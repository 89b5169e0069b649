//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{LIST, Scope};

pub const CHANGES_SCOPE: Scope = Scope { name: "changes", title: "Imports and curves", groups: &[&LIST] };
