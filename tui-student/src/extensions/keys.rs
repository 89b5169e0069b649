//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{EDITING, FORM, Scope};

pub const MORE_TIME_SCOPE: Scope =
    Scope { name: "more-time", title: "Asking for an extension", groups: &[&FORM, &EDITING] };
