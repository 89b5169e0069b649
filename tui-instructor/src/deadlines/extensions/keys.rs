//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Group, LIST, Scope};

use crate::messages::to_students::keys::TO_STUDENT;
use crate::ui::keys::{ADD, BY_SECTION, DELETE, EDIT};

const EXTENSIONS_GROUP: Group = Group { name: "overrides", title: "Extensions", actions: &[ADD, EDIT, DELETE] };
pub const EXTENSIONS_SCOPE: Scope =
    Scope { name: "overrides", title: "Extensions", groups: &[&EXTENSIONS_GROUP, &BY_SECTION, &TO_STUDENT, &LIST] };
