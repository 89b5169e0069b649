//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, ROWS, Scope};

pub const MESSAGE_LIST: Action =
    Action::new("email", &["M"], "message", "Write to the students in this list. You see who gets it first.").in_bar();
pub const MESSAGE: Action = Action::new("message", &["M"], "message", "Write privately to this student.").in_bar();
/// The group for screens that show one student at a time.
pub const TO_STUDENT: Group = Group { name: "to-student", title: "Messages", actions: &[MESSAGE] };
/// The group for lists that have no other action on several students.
pub const TO_LIST: Group = Group { name: "by-email", title: "Messages", actions: &[MESSAGE_LIST] };

pub const WRITE: Action =
    Action::new("write", &["enter"], "write", "Write a message, which each student gets as a private thread.").in_bar();
pub const OPEN_MAIL_PROGRAM: Action =
    Action::new("mail-program", &["o"], "email", "Open a new email in your mail program, with these addresses in Bcc.")
        .in_bar();
pub const COPY_ADDRESSES: Action =
    Action::new("copy-addresses", &["Y"], "copy addresses", "Copy the addresses, to paste them into Bcc.").in_bar();

const RECIPIENTS: Group = Group {
    name: "recipients",
    title: "Recipients of a message",
    actions: &[WRITE, OPEN_MAIL_PROGRAM, COPY_ADDRESSES],
};
pub const RECIPIENTS_SCOPE: Scope =
    Scope { name: "recipients", title: "Recipients of a message", groups: &[&RECIPIENTS, &ROWS] };
