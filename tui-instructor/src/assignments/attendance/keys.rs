//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, ROWS, Scope};

use crate::messages::to_students::keys::TO_STUDENT;
use crate::ui::keys::BY_SECTION;

pub const PRESENT: Action =
    Action::new("present", &["y"], "present", "Give the student all points, and go to the next.").in_bar();
pub const ABSENT: Action =
    Action::new("absent", &["n"], "absent", "Give the student 0 points, and go to the next.").in_bar();
/// Clears the selected student's attendance, so that they are neither present nor absent.
pub const UNMARK: Action = Action::new("unmark", &["u"], "unmark", "Undo the student's mark.");
pub const ADD_GUEST: Action =
    Action::new("guest", &["a"], "add guest", "Add a student from another section, or give partial credit.");
pub const ROOM_CODE: Action =
    Action::new("room-code", &["K"], "room code", "Show a new code that students enter to check in.").in_bar();
pub const SHOW_CODE: Action =
    Action::new("show-code", &["tab"], "code/list", "Show only the room code, for a projector, or the list.").in_bar();
pub const REST_PRESENT: Action =
    Action::new("rest-present", &["Y"], "rest present", "Mark everyone else as present.").in_bar();
/// Stops accepting the room code, and marks the students who haven't checked in as absent.
pub const REST_ABSENT: Action =
    Action::new("rest-absent", &["N"], "rest absent", "End the room code, and mark everyone else as absent.");
const ATTENDANCE_GROUP: Group = Group {
    name: "attendance",
    title: "Attendance",
    actions: &[PRESENT, ABSENT, REST_PRESENT, UNMARK, ADD_GUEST, ROOM_CODE, SHOW_CODE, REST_ABSENT],
};
pub const ATTENDANCE_SCOPE: Scope =
    Scope { name: "attendance", title: "Attendance", groups: &[&ATTENDANCE_GROUP, &BY_SECTION, &TO_STUDENT, &ROWS] };
