//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, EDITING, Group, ROWS, SEND, Scope};

/// Adds an ssh key.
pub const ADD_KEY: Action = Action::new("add", &["a", "+"], "add", "Add a public key by pasting it.").in_bar();
/// Removes the selected ssh key.
pub const REMOVE_KEY: Action = Action::new("remove", &["x"], "remove", "Remove the selected key.").in_bar();
const KEYS_GROUP: Group = Group { name: "ssh-keys", title: "SSH keys", actions: &[ADD_KEY, REMOVE_KEY] };
/// The screen that lists the user's ssh keys.
pub const KEYS_SCOPE: Scope = Scope { name: "ssh-keys", title: "SSH keys", groups: &[&KEYS_GROUP, &ROWS] };

const ADD_KEY_GROUP: Group = Group { name: "add-key", title: "Adding a key", actions: &[SEND] };
/// The screen for adding an ssh key.
pub const ADD_KEY_SCOPE: Scope =
    Scope { name: "add-key", title: "Add an ssh key", groups: &[&ADD_KEY_GROUP, &EDITING] };
