//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, ROWS, Scope};

use crate::ui::keys::{BY_SECTION, COURSE};

pub const ACCESSES: Action =
    Action::new("accesses", &["o"], "access log", "Show which staff members opened which submissions.").in_bar();
const AUDIT: Group = Group { name: "audit", title: "Audit", actions: &[ACCESSES] };
pub const AUDIT_SCOPE: Scope = Scope { name: "audit", title: "Course: audit", groups: &[&AUDIT, &COURSE, &LIST] };

pub const ACCESSES_SCOPE: Scope =
    Scope { name: "accesses", title: "Submissions read by staff", groups: &[&BY_SECTION, &ROWS] };

/// Opens the list of all courses, which leads to their audit logs.
pub const COURSE_LOGS: Action =
    Action::new("course-logs", &["L"], "courses", "Choose a course, to see who changed its grades.").in_bar();
const SERVER_AUDIT: Group = Group { name: "server-audit", title: "Audit log of the server", actions: &[COURSE_LOGS] };
/// Key bindings for the audit log of what belongs to no course.
pub const ALL_AUDIT_SCOPE: Scope = Scope { name: "all-audit", title: "Audit", groups: &[&SERVER_AUDIT, &LIST] };
