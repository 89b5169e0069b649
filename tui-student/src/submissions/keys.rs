//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, ROWS, Scope};
use lectern_tui_kit::shared::material;

use crate::ui::keys::COPY;

pub const SAVE_RECEIPT: Action = Action::new(
    "keep-receipt",
    &["R"],
    "receipt",
    "Save the signed receipt of this attempt on this machine. It can be verified without a server.",
)
.in_bar();
pub const ATTEMPT: Group = Group { name: "attempt", title: "An attempt", actions: &[COPY, SAVE_RECEIPT] };
pub const ATTEMPT_SCOPE: Scope =
    Scope { name: "attempt", title: "Attempt", groups: &[&ATTEMPT, &material::FILES, &LIST] };

pub const COPY_RECEIPT_PATH: Action =
    Action::new("copy-path", &["y"], "copy path", "Copy the path of the receipt, to send it to the staff.").in_bar();
const LOST: Group = Group { name: "lost", title: "Lost work", actions: &[COPY_RECEIPT_PATH] };
/// The screen that lists the work that a restore has lost.
pub const LOST_SCOPE: Scope = Scope { name: "lost", title: "Lost work", groups: &[&LOST, &ROWS] };
