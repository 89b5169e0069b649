//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::ui::keys::{ADD, EDIT, IMPORT};

pub const CODE: Action = Action::new(
    "code",
    &["K"],
    "reset password",
    "Create a one-time code to activate the account or reset its password.",
)
.in_bar();
pub const SUSPEND_ACCOUNT: Action =
    Action::new("suspend-account", &["x"], "suspend", "Suspend or reactivate the account.").in_bar();
/// Permanently deletes the selected account. Its grades and work are kept under a pseudonym.
pub const ERASE: Action =
    Action::new("erase", &["X"], "delete …", "Delete the account. Grades and work stay, under a pseudonym.");
/// Opens the list of links between accounts and identity providers.
pub const LINKS: Action = Action::new("links", &["L"], "links", "Show the links to your institution's sign-in.");
const ACCOUNTS_GROUP: Group =
    Group { name: "accounts", title: "Accounts", actions: &[ADD, EDIT, CODE, SUSPEND_ACCOUNT, IMPORT, ERASE, LINKS] };
pub const ACCOUNTS_SCOPE: Scope = Scope { name: "accounts", title: "Accounts", groups: &[&ACCOUNTS_GROUP, &LIST] };
