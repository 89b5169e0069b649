//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, ROWS, Scope};

/// Starts an email to the students in a list.
pub const EMAIL: Action =
    Action::new("email", &["M"], "email", "Email the students in this list. You see who gets it first.").in_bar();
/// The group for lists that have no other action on several students.
pub const BY_EMAIL: Group = Group { name: "by-email", title: "Email", actions: &[EMAIL] };

/// Opens the user's mail program.
pub const OPEN_MAIL_PROGRAM: Action = Action::new(
    "mail-program",
    &["enter"],
    "open mail program",
    "Open a new email in your mail program, with these addresses in Bcc.",
)
.in_bar();
/// Copies the recipients' addresses.
pub const COPY_ADDRESSES: Action =
    Action::new("copy-addresses", &["Y"], "copy addresses", "Copy the addresses, to paste them into Bcc.").in_bar();

const RECIPIENTS: Group =
    Group { name: "recipients", title: "Recipients of an email", actions: &[OPEN_MAIL_PROGRAM, COPY_ADDRESSES] };
/// Key bindings for the list of an email's recipients.
pub const RECIPIENTS_SCOPE: Scope =
    Scope { name: "recipients", title: "Recipients of an email", groups: &[&RECIPIENTS, &ROWS] };
