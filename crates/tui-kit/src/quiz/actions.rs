//! The keys for answering questions.

use crate::action::{Action, BOTTOM, DOWN, Group, TOP, UP};

/// Moves to the next quiz question.
pub const NEXT_QUESTION: Action =
    Action::new("next-question", &["n", "right", "tab"], "next", "Go to the next question.").in_bar().in_text();
/// Moves to the previous quiz question.
pub const PREVIOUS_QUESTION: Action =
    Action::new("previous-question", &["p", "left", "shift-tab"], "previous", "Go to the previous question.").in_text();
/// Selects the quiz option under the cursor, or starts typing an answer.
pub const PICK: Action = Action::new(
    "pick",
    &["enter", "space"],
    "pick or type",
    "Select an option or type the answer. Press again to continue.",
)
.in_bar();
/// Clears the answer to the current quiz question.
pub const CLEAR_ANSWER: Action = Action::new("clear", &["x"], "no answer", "Remove the answer.");
/// Submits the quiz attempt.
pub const FINISH: Action = Action::new("finish", &["ctrl-s"], "submit …", "Submit the attempt.").in_bar().in_text();
/// Scrolls a long question down, even while its answer is being typed.
pub const SCROLL_DOWN: Action =
    Action::new("page-down", &["pagedown"], "more", "Scroll the question down by a page.").in_bar().in_text();
/// Scrolls a long question up, even while its answer is being typed.
pub const SCROLL_UP: Action =
    Action::new("page-up", &["pageup"], "page up", "Scroll the question up by a page.").in_text();
/// The help text for all numbered options. Because the options share this text, the help screen shows them on one line.
const OPTION_HELP: &str = "Select or deselect the option with this number.";
/// Selects an answer option with the keys 1 to 9.
pub const OPTIONS: [Action; 9] = [
    Action::new("option-1", &["1"], "option 1", OPTION_HELP),
    Action::new("option-2", &["2"], "option 2", OPTION_HELP),
    Action::new("option-3", &["3"], "option 3", OPTION_HELP),
    Action::new("option-4", &["4"], "option 4", OPTION_HELP),
    Action::new("option-5", &["5"], "option 5", OPTION_HELP),
    Action::new("option-6", &["6"], "option 6", OPTION_HELP),
    Action::new("option-7", &["7"], "option 7", OPTION_HELP),
    Action::new("option-8", &["8"], "option 8", OPTION_HELP),
    Action::new("option-9", &["9"], "option 9", OPTION_HELP),
];

/// The actions available while taking a quiz.
pub const TAKING_A_QUIZ: Group = Group {
    name: "take",
    title: "Taking a quiz",
    actions: &[
        NEXT_QUESTION,
        PREVIOUS_QUESTION,
        PICK,
        FINISH,
        CLEAR_ANSWER,
        SCROLL_DOWN,
        SCROLL_UP,
        UP,
        DOWN,
        TOP,
        BOTTOM,
    ],
};
/// The number keys that select answer options, in quizzes and in practice.
pub const OPTIONS_BY_NUMBER: Group = Group { name: "options", title: "Options by their numbers", actions: &OPTIONS };
