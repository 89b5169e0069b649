//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, ROWS, Scope};

use crate::ui::keys::COPY_CODE;

pub const SAVE_CODES: Action =
    Action::new("save-codes", &["S"], "save to a file", "Write the codes to a CSV file that only you can read.")
        .in_bar();
const CODES_GROUP: Group = Group { name: "codes", title: "One-time codes", actions: &[SAVE_CODES, COPY_CODE] };
pub const CODES_SCOPE: Scope = Scope { name: "codes", title: "One-time codes", groups: &[&CODES_GROUP, &ROWS] };
