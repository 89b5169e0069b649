//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, EDITING, Group, ROWS, SEND, Scope};

pub const ADD_KEY: Action = Action::new("add", &["a", "+"], "add", "Add a public key by pasting it.").in_bar();
pub const REMOVE_KEY: Action = Action::new("remove", &["x"], "remove", "Remove the selected key.").in_bar();
const KEYS_GROUP: Group = Group { name: "ssh-keys", title: "SSH keys", actions: &[ADD_KEY, REMOVE_KEY] };
pub const KEYS_SCOPE: Scope = Scope { name: "ssh-keys", title: "SSH keys", groups: &[&KEYS_GROUP, &ROWS] };

const ADD_KEY_GROUP: Group = Group { name: "add-key", title: "Adding a key", actions: &[SEND] };
pub const ADD_KEY_SCOPE: Scope =
    Scope { name: "add-key", title: "Add an ssh key", groups: &[&ADD_KEY_GROUP, &EDITING] };
