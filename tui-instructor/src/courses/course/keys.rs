//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::ui::keys::{DELETE_COURSE, IMPORT};

/// Opens the list of academic terms.
pub const TERMS: Action = Action::new("terms", &["t"], "terms", "Show the terms of courses.").in_bar();
const COURSES: Group = Group { name: "courses", title: "All courses", actions: &[TERMS, IMPORT, DELETE_COURSE] };
/// Key bindings for the list of all courses.
pub const COURSES_SCOPE: Scope = Scope { name: "courses", title: "All courses", groups: &[&COURSES, &LIST] };
