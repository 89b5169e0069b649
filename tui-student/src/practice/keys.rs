//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, BOTTOM, DOWN, Group, LIST, Scope, TOP, UP};
use lectern_tui_kit::quiz::actions::{OPTIONS_BY_NUMBER, SCROLL_DOWN, SCROLL_UP};

/// Starts practising the topic that the student needs most.
pub const PRACTISE_ANY: Action =
    Action::new("any", &["p"], "next topic", "Practise what is due, or else the next topic.").in_bar();
pub const TUTOR_STYLE: Action = Action::new(
    "tutor-style",
    &["Y"],
    "tutor's style",
    "Choose how the tutor answers: by your level, with an example, in full or short.",
)
.in_bar();
pub const MASTERY: Group = Group { name: "mastery", title: "What you can do", actions: &[PRACTISE_ANY, TUTOR_STYLE] };
pub const SUBMIT_ANSWER: Action =
    Action::new("give", &["enter", "ctrl-s"], "answer", "Answer, and see the right answer.").in_bar().in_text();
pub const SELECT_OPTION: Action =
    Action::new("mark", &["space"], "pick or type", "Select the option under the cursor, or type.").in_bar();
pub const REVEAL_ANSWER: Action =
    Action::new("show-me", &["s"], "show me", "See the right answer. Your level stays, and the question returns.")
        .in_bar();
pub const NEXT_PRACTICE: Action =
    Action::new("next", &["n"], "next", "Go to the next question, or start the next round.");
pub const SAME_TOPIC: Action =
    Action::new("same-topic", &["m"], "more of this topic", "After a round, practise the same topic again.").in_bar();
pub const OPEN_PASSAGE: Action =
    Action::new("open-page", &["o"], "open page", "Open the page that explains a question you missed.").in_bar();
pub const PRACTISING: Group = Group {
    name: "practice",
    title: "Practising",
    actions: &[
        SUBMIT_ANSWER,
        SELECT_OPTION,
        NEXT_PRACTICE,
        SAME_TOPIC,
        REVEAL_ANSWER,
        OPEN_PASSAGE,
        SCROLL_DOWN,
        SCROLL_UP,
        UP,
        DOWN,
        TOP,
        BOTTOM,
    ],
};
/// The screen that shows the student's mastery of each topic.
pub const MASTERY_SCOPE: Scope = Scope { name: "mastery", title: "Practice", groups: &[&MASTERY, &LIST] };

pub const PRACTICE_SCOPE: Scope =
    Scope { name: "practice", title: "Practising", groups: &[&PRACTISING, &OPTIONS_BY_NUMBER] };
