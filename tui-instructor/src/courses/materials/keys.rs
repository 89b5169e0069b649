//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, ROWS, Scope};

use crate::messages::to_students::keys::TO_STUDENT;
use crate::ui::keys::{ADD, BY_SECTION, COURSE, DELETE, EDIT};

pub const NEW_MODULE: Action = Action::new("module", &["m"], "new module", "Add a module for materials.").in_bar();
pub const EDIT_MODULE: Action =
    Action::new("edit-module", &["M"], "edit module", "Change the name or release date of the selected module.");
pub const WHO_OPENED: Action =
    Action::new("opened", &["o"], "readers", "Show which students opened the selected material.").in_bar();
const MATERIALS: Group =
    Group { name: "materials", title: "Materials", actions: &[ADD, EDIT, DELETE, NEW_MODULE, EDIT_MODULE, WHO_OPENED] };
pub const MATERIALS_SCOPE: Scope =
    Scope { name: "materials", title: "Course: materials", groups: &[&MATERIALS, &COURSE, &LIST] };

pub const OPENINGS_SCOPE: Scope =
    Scope { name: "openings", title: "Who opened a material", groups: &[&BY_SECTION, &TO_STUDENT, &ROWS] };
