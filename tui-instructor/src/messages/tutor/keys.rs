//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::messages::to_students::keys::TO_LIST;

pub const PUBLISH_ANSWER: Action = Action::new(
    "publish",
    &["p"],
    "publish answer",
    "Publish an answer, which the tutor then gives to the next student.",
)
.in_bar();
pub const PREVIEW: Action =
    Action::new("preview", &["v"], "preview tutor", "See how the tutor answers a weak and a strong student.").in_bar();
const STUCK_GROUP: Group =
    Group { name: "stuck", title: "Where students are stuck", actions: &[PUBLISH_ANSWER, PREVIEW] };
pub const STUCK_SCOPE: Scope =
    Scope { name: "stuck", title: "Where students are stuck", groups: &[&STUCK_GROUP, &LIST] };
pub const CHATS_SCOPE: Scope =
    Scope { name: "chats", title: "Students who asked a question", groups: &[&TO_LIST, &LIST] };
