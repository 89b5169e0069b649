//! Actions for quizzes, the question bank and topic difficulty.

use lectern_tui_kit::action::{Action, Group, LIST, ROWS, Scope};

use super::classroom::{BY_SECTION, LIVE_QUIZ};
use super::{ADD, ADD_TOML, EDIT, EDIT_TOML};

/// Opens the question bank.
pub const BANK: Action =
    Action::new("bank", &["b"], "questions", "Show the question bank, which quizzes draw from.").in_bar();
/// Opens the selected quiz's questions, attempts and results.
pub const QUIZ: Action = Action::new("quiz", &["z"], "quiz", "Show a quiz's questions, attempts and results.");

/// Shows which topics students find difficult.
pub const TOPICS: Action =
    Action::new("topics", &["t"], "topics", "Show which topics students find difficult.").in_bar();

/// Key bindings for the list of topics.
pub const TOPICS_SCOPE: Scope = Scope { name: "topics", title: "Topics", groups: &[&ROWS] };

/// Archives or restores the selected question.
pub const ARCHIVE: Action = Action::new("archive", &["x"], "archive", "Archive or restore the question.").in_bar();
/// Toggles showing the archived questions.
pub const ARCHIVED: Action = Action::new("archived", &["A"], "archived", "Show archived questions, or the others.");
/// Releases the selected question for practice, or withdraws it.
pub const RELEASE: Action =
    Action::new("release", &["p"], "practice", "Release the question for practice, or withdraw it.").in_bar();
/// Toggles showing the questions drafted by the language model.
pub const DRAFTS: Action = Action::new("drafts", &["D"], "drafts", "Show drafts by the language model, or the others.");
/// Approves a drafted question, so that quizzes can use it.
pub const APPROVE: Action = Action::new("approve", &["y"], "approve", "Approve the draft, so that quizzes can use it.");
/// Selects or unselects a question for a new quiz.
pub const SELECT_QUESTION: Action =
    Action::new("mark", &["space", "m"], "select", "Select the question for a new quiz, or unselect it.").in_bar();
/// Creates a quiz from the selected questions.
pub const NEW_QUIZ: Action =
    Action::new("new-quiz", &["z"], "new quiz", "Make a quiz, with the selected questions if there are any.").in_bar();
/// Imports questions from a QTI or GIFT file, after a preview.
pub const IMPORT_ITEMS: Action = Action::new(
    "import",
    &["i"],
    "import",
    "Import questions from Canvas (QTI 1.2) or Moodle (GIFT). You see them first.",
);
const BANK_ITEMS: Group = Group {
    name: "items",
    title: "Question bank",
    actions: &[
        ADD,
        EDIT,
        SELECT_QUESTION,
        NEW_QUIZ,
        ARCHIVE,
        RELEASE,
        ARCHIVED,
        DRAFTS,
        APPROVE,
        IMPORT_ITEMS,
        ADD_TOML,
        EDIT_TOML,
    ],
};
/// Key bindings for the question bank.
pub const BANK_SCOPE: Scope = Scope { name: "bank", title: "Question bank", groups: &[&BANK_ITEMS, &LIST] };

/// Switches the quiz results between the list of questions and the list of attempts.
pub const SWITCH_RESULTS: Action = Action::new("switch", &["tab"], "attempts", "Show questions, or attempts.").in_bar();
/// Changes how the selected question is scored in all attempts.
pub const REGRADE_ITEM: Action =
    Action::new("regrade", &["r"], "regrade", "Change how the selected question is scored in all attempts.").in_bar();
const QUIZ_RESULTS: Group = Group {
    name: "results",
    title: "Results of a quiz",
    actions: &[SWITCH_RESULTS, EDIT, REGRADE_ITEM, LIVE_QUIZ, EDIT_TOML],
};
/// Key bindings for a quiz's results.
pub const QUIZ_SCOPE: Scope = Scope { name: "quiz", title: "Quiz", groups: &[&QUIZ_RESULTS, &BY_SECTION, &LIST] };
