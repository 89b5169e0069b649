//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, BOTTOM, DOWN, Group, LIST, OPEN, PAGE_DOWN, PAGE_UP, Scope, TOP, UP};

use crate::ui::keys::{ADD, DELETE, EDIT, PUBLISH, SELECT_ROW};

pub const REHEARSE: Action =
    Action::new("try", &["t"], "try as student", "See the page or take the quiz as a student. Nothing is saved.")
        .in_bar();
pub const MOVE_UP: Action = Action::new("move-up", &["K"], "move up", "Move the criterion, test or question up.");
pub const MOVE_DOWN: Action =
    Action::new("move-down", &["J"], "move down", "Move the criterion, test or question down.");
const BUILDER: Group = Group {
    name: "builder",
    title: "Building an assignment",
    actions: &[REHEARSE, PUBLISH, DELETE, ADD, EDIT, MOVE_UP, MOVE_DOWN],
};
const MOVES: Group = Group { actions: &[OPEN, DOWN, UP, TOP, BOTTOM, PAGE_DOWN, PAGE_UP], ..LIST };
pub const BUILDER_SCOPE: Scope =
    Scope { name: "builder", title: "Building an assignment", groups: &[&BUILDER, &MOVES] };

const PICKING: Group = Group { name: "pick-questions", title: "Choosing questions", actions: &[SELECT_ROW] };
pub const PICK_QUESTIONS_SCOPE: Scope =
    Scope { name: "pick-questions", title: "Choosing questions", groups: &[&PICKING, &LIST] };
