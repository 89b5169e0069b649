//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::ui::keys::{ADD, DELETE};

pub const SHARE: Action =
    Action::new("share", &["S"], "share", "Share the comment with all graders of the course, or stop sharing it.")
        .in_bar();
const COMMENTS: Group = Group { name: "comments", title: "Saved comments", actions: &[ADD, SHARE, DELETE] };
pub const COMMENTS_SCOPE: Scope = Scope { name: "comments", title: "Saved comments", groups: &[&COMMENTS, &LIST] };
