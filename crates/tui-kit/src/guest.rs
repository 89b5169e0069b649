//! Disables the actions that need access to the user's own machine when the user is a guest. A guest runs the program
//! over ssh ([`lectern_frontend::session::guest`]).

use lectern_frontend::session::guest;

use crate::action::{Action, SUSPEND};
use crate::program::Program;
use crate::shared::account::{OTHER_CLUSTER, TOKENS};
use crate::shared::material::{SAVE, VIEW};

/// The label shared by all actions that open the external editor.
const EDITOR_LABEL: &str = "editor";

/// Returns the reason why guests can't use `action`. Returns `None` if they can, or if the user is not a guest.
pub(crate) fn disabled_reason<P: Program>(action: &Action) -> Option<&'static str> {
    if !guest::is_on() {
        return None;
    }
    match *action {
        SAVE | VIEW => Some("Files can't be saved or opened over ssh."),
        SUSPEND => Some("There is no shell to go back to over ssh."),
        OTHER_CLUSTER => Some("This ssh address belongs to one server."),
        TOKENS => Some("Your other devices can't be shown over ssh."),
        _ if action.label == EDITOR_LABEL => Some("Your own editor can't be used over ssh. Type or paste here."),
        _ => P::DISABLED_FOR_GUESTS.iter().find(|(refused, _)| refused == action).map(|(_, why)| *why),
    }
}
