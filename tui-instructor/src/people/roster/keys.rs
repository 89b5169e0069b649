//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::messages::to_students::keys::TO_STUDENT;
use crate::ui::keys::{ADD, BY_SECTION, COURSE, IMPORT};

pub const CODES: Action =
    Action::new("codes", &["K"], "codes", "Create one-time codes for people who never signed in.").in_bar();
pub const ROLE: Action = Action::new("role", &["e"], "role", "Edit a person's role or state.").in_bar();
pub const REMOVE: Action =
    Action::new("remove", &["x"], "remove", "Remove a person from the course. Their work and grades are kept.")
        .in_bar();
pub const JOIN_CODES: Action =
    Action::new("join-codes", &["J"], "join codes", "Show the codes that students use to join.").in_bar();
pub const TEAM_SETS: Action =
    Action::new("teams", &["T"], "teams", "Show teams of students who submit together.").in_bar();
const PEOPLE: Group =
    Group { name: "people", title: "People", actions: &[ADD, ROLE, REMOVE, IMPORT, CODES, JOIN_CODES, TEAM_SETS] };
pub const PEOPLE_SCOPE: Scope =
    Scope { name: "people", title: "Course: people", groups: &[&PEOPLE, &BY_SECTION, &COURSE, &TO_STUDENT, &LIST] };
