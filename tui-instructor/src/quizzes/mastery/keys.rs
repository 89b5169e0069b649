//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{ROWS, Scope};

/// Key bindings for the list of topics.
pub const TOPICS_SCOPE: Scope = Scope { name: "topics", title: "Topics", groups: &[&ROWS] };
