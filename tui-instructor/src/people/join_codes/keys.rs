//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, ROWS, Scope};

use crate::ui::keys::{ADD, COPY_CODE};

pub const REVOKE_CODE: Action = Action::new("revoke", &["x"], "revoke", "Revoke the selected code.").in_bar();
const JOIN_CODES_GROUP: Group =
    Group { name: "join-codes", title: "Join codes", actions: &[ADD, COPY_CODE, REVOKE_CODE] };
pub const JOIN_CODES_SCOPE: Scope =
    Scope { name: "join-codes", title: "Join codes", groups: &[&JOIN_CODES_GROUP, &ROWS] };
