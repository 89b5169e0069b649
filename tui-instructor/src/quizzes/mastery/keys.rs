//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Group, LIST, Scope};

use crate::messages::to_students::keys::MESSAGE_LIST;
use crate::ui::keys::{BY_SECTION, SELECT_ROW, STUDENT_PAGE};

pub const TOPICS_SCOPE: Scope = Scope { name: "topics", title: "Topics", groups: &[&LIST] };

const STUCK_STUDENTS: Group = Group {
    name: "stuck-students",
    title: "Students who are stuck on a topic",
    actions: &[MESSAGE_LIST, STUDENT_PAGE, SELECT_ROW],
};
pub const STUCK_STUDENTS_SCOPE: Scope = Scope {
    name: "stuck-students",
    title: "Students who are stuck on a topic",
    groups: &[&STUCK_STUDENTS, &BY_SECTION, &LIST],
};
