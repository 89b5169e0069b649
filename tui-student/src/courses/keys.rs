//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{LIST, READER, Scope};
use lectern_tui_kit::shared::{discussion, material};

use crate::ui::keys::TABS;

pub const MATERIALS_SCOPE: Scope =
    Scope { name: "materials", title: "Course: materials", groups: &[&material::FILES, &TABS, &LIST] };

pub const THREADS_SCOPE: Scope =
    Scope { name: "threads", title: "Course: threads", groups: &[&discussion::THREADS, &TABS, &LIST] };

pub const ANNOUNCEMENTS_SCOPE: Scope =
    Scope { name: "announcements", title: "Course: announcements", groups: &[&TABS, &LIST] };

pub const SYLLABUS_SCOPE: Scope = Scope { name: "syllabus", title: "Syllabus", groups: &[&material::LINKS, &READER] };
