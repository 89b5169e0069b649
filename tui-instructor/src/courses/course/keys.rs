//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::ui::keys::{DELETE_COURSE, IMPORT};

pub const TERMS: Action = Action::new("terms", &["t"], "terms", "Show the terms of courses.").in_bar();
pub const COURSE_AUDIT: Action =
    Action::new("audit", &["U"], "audit log", "Show who changed grades and settings in this course.").in_bar();
const COURSES: Group =
    Group { name: "courses", title: "All courses", actions: &[TERMS, COURSE_AUDIT, IMPORT, DELETE_COURSE] };
pub const COURSES_SCOPE: Scope = Scope { name: "courses", title: "All courses", groups: &[&COURSES, &LIST] };
