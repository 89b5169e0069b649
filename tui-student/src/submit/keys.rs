//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};
use lectern_tui_kit::widgets::file_picker::PICKER;

use crate::ui::keys::COPY;

pub const SEND_NOW: Action = Action::new("send-now", &["ctrl-s"], "retry", "Send the selected work now.").in_bar();
pub const WITHDRAW_QUEUED: Action = Action::new(
    "withdraw-queued",
    &["x"],
    "withdraw",
    "Delete the selected work from the outbox without submitting it.",
)
.in_bar();
const OUTBOX_GROUP: Group = Group { name: "outbox", title: "The outbox", actions: &[SEND_NOW, WITHDRAW_QUEUED] };
pub const OUTBOX_SCOPE: Scope = Scope { name: "outbox", title: "Outbox", groups: &[&OUTBOX_GROUP, &LIST] };

pub const SUBMIT: Action = Action::new("submit", &["ctrl-s"], "submit", "Submit this work.").in_bar().in_text();
pub const ADD_FILES: Action = Action::new("add-files", &["a", "f"], "add files", "Add files or a directory.").in_bar();
pub const ADD_DRAFT: Action =
    Action::new("add-draft", &["d"], "with draft", "Include or leave out the text of your draft.").in_bar();
pub const NOTE: Action = Action::new("note", &["e"], "note", "Write a note to the grader.").in_bar();
pub const TOGGLE_JUNK: Action =
    Action::new("junk", &["."], "junk files", "Leave out or include `node_modules`, caches and editors' files.");
pub const SUBMISSION: Group =
    Group { name: "hand-in", title: "Submitting", actions: &[SUBMIT, ADD_FILES, ADD_DRAFT, NOTE, TOGGLE_JUNK] };
pub const CONFIRM_FILES: Action =
    Action::new("take", &["ctrl-s"], "choose", "Choose the marked files, or else the selected one.").in_bar();
pub const CONFIRM_DIRECTORY: Action = Action::new(
    "take-directory",
    &["D"],
    "directory",
    "Choose the selected or current directory, without its ignored files.",
)
.in_bar();
pub const CONFIRM_PICK: Group =
    Group { name: "taking", title: "Choosing files", actions: &[CONFIRM_FILES, CONFIRM_DIRECTORY] };
pub const DONE: Action = Action::new("done", &["enter"], "done", "Close the receipt.").in_bar();
/// The actions on the receipt screen, which is shown after submitting.
pub const RECEIPT: Group = Group { name: "receipt", title: "Receipt", actions: &[DONE, COPY] };
/// The screen for reviewing work before submitting it.
pub const SUBMISSION_SCOPE: Scope = Scope { name: "hand-in", title: "Submitting", groups: &[&SUBMISSION] };

/// The receipt screen, which is shown after submitting.
pub const RECEIPT_SCOPE: Scope = Scope { name: "receipt", title: "Receipt", groups: &[&RECEIPT] };

pub const FILES_SCOPE: Scope = Scope { name: "pick", title: "Choosing files", groups: &[&CONFIRM_PICK, &PICKER] };
