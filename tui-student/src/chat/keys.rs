//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, EDITING, Group, Scope};

use crate::ui::keys::TUTOR_KEY;

pub const CHAT_SEND: Action =
    Action::new("send", &["enter"], "send", "Send your message. With an empty line, ask again after an error.")
        .in_bar()
        .in_text();
/// Opens the sources of the last answer, one per key press.
pub const CHAT_SOURCE: Action =
    Action::new("source", &["ctrl-o"], "source", "Open the answer's source. Press it again for the next one.")
        .in_bar()
        .in_text();
pub const CHAT_PERSON: Action =
    Action::new("person", &["ctrl-t"], "ask a person", "Send this chat to the course's staff.").in_bar().in_text();
pub const CHAT_NEW: Action =
    Action::new("new", &["ctrl-n"], "new", "Start a new chat. The old one stays in the course's threads.")
        .in_bar()
        .in_text();
pub const CHAT_COURSE: Action =
    Action::new("course", &["tab"], "course", "Ask about your next course.").in_bar().in_text();
pub const CHAT_UP: Action = Action::new("earlier", &["pageup"], "earlier", "Scroll up by a page.").in_text();
pub const CHAT_DOWN: Action = Action::new("later", &["pagedown"], "later", "Scroll down by a page.").in_text();
pub const CHAT_SIMPLER: Action =
    Action::new("simpler", &["alt-s", "f6"], "simpler", "Ask for a simpler explanation.").in_text();
pub const CHAT_DEEPER: Action = Action::new("deeper", &["alt-m", "f7"], "deeper", "Ask for more depth.").in_text();
pub const CHAT_HINT: Action =
    Action::new("hint", &["alt-n", "f8"], "next hint", "Ask for the next hint on graded work.").in_text();
pub const CHAT_QUIZ: Action =
    Action::new("quiz", &["alt-q", "f9"], "quiz me", "Ask for a practice question.").in_text();
pub const CHAT_CODE: Action =
    Action::new("code", &["alt-c", "f4"], "share code", "Show the tutor the code whose tests fail. You confirm first.")
        .in_text();
pub const CHAT_QUEUE: Action =
    Action::new("help-queue", &["alt-o", "f10"], "office hours", "Join the help queue, to talk to a person.").in_text();
/// Runs `lectern-tutor setup` for the demo's tutor.
pub const CHAT_SETUP: Action = Action::new(
    "setup",
    &["alt-x", "f12"],
    "get a model",
    "Get a language model for the demo's tutor. You confirm first.",
)
.in_text();
const CHATTING: Group = Group {
    name: "chat",
    title: "In the chat",
    actions: &[
        CHAT_SEND,
        CHAT_SOURCE,
        CHAT_PERSON,
        CHAT_NEW,
        CHAT_COURSE,
        CHAT_SIMPLER,
        CHAT_DEEPER,
        CHAT_HINT,
        CHAT_QUIZ,
        CHAT_CODE,
        CHAT_QUEUE,
        CHAT_SETUP,
        CHAT_UP,
        CHAT_DOWN,
    ],
};
pub const CHAT_SCOPE: Scope = Scope { name: "chat", title: "Chat", groups: &[&TUTOR_KEY, &CHATTING, &EDITING] };
