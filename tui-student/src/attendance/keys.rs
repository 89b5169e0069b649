//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{EDITING, FORM, Scope};

pub const ATTEND_SCOPE: Scope = Scope { name: "attend", title: "Checking in", groups: &[&FORM, &EDITING] };
