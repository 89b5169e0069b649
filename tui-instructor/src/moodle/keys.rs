//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, READER_MOVES, ROWS, Scope};

pub const CREATE_KEY: Action =
    Action::new("create-key", &["a"], "create key", "Create the key that Moodle will know this course by.").in_bar();
pub const COPY_KEY: Action =
    Action::new("copy-key", &["Y"], "copy key", "Copy the public key to the clipboard.").in_bar();
pub const EDIT_LINK: Action =
    Action::new("link", &["e"], "link", "Edit the address and the client ID of the tool in Moodle.").in_bar();
pub const SYNC_ROSTER: Action =
    Action::new("roster", &["r"], "get roster", "Enrol Moodle's new learners. You see them first.").in_bar();
pub const SYNC_GRADES: Action =
    Action::new("grades", &["s"], "send grades", "Send the posted grades to Moodle. You see the changes first.")
        .in_bar();
pub const UNLINK: Action =
    Action::new("unlink", &["x"], "unlink", "Remove the link and its key from this computer.").in_bar();
const LINK_GROUP: Group = Group {
    name: "moodle",
    title: "Moodle",
    actions: &[SYNC_GRADES, SYNC_ROSTER, CREATE_KEY, COPY_KEY, EDIT_LINK, UNLINK],
};
pub const MOODLE_SCOPE: Scope =
    Scope { name: "moodle", title: "Link to Moodle", groups: &[&LINK_GROUP, &READER_MOVES] };

pub const SEND_GRADES: Action =
    Action::new("send", &["ctrl-s"], "send", "Send the changes that are shown to Moodle.").in_bar();
const GRADES_GROUP: Group = Group { name: "moodle-grades", title: "Grades for Moodle", actions: &[SEND_GRADES] };
pub const MOODLE_GRADES_SCOPE: Scope =
    Scope { name: "moodle-grades", title: "Grades for Moodle", groups: &[&GRADES_GROUP, &ROWS] };
