//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

use crate::ui::keys::{ADD, EDIT, EDIT_TOML};

pub const ARCHIVE: Action = Action::new("archive", &["x"], "archive", "Archive or restore the question.").in_bar();
pub const ARCHIVED: Action = Action::new("archived", &["A"], "archived", "Show archived questions, or the others.");
pub const RELEASE: Action =
    Action::new("release", &["p"], "practice", "Release the question for practice, or withdraw it.").in_bar();
pub const DRAFTS: Action = Action::new("drafts", &["D"], "drafts", "Show the drafts, or the other questions.");
pub const APPROVE: Action = Action::new("approve", &["y"], "approve", "Approve the draft, so that quizzes can use it.");
pub const SELECT_QUESTION: Action =
    Action::new("mark", &["space", "m"], "select", "Select the question for a new quiz, or unselect it.").in_bar();
pub const NEW_QUIZ: Action =
    Action::new("new-quiz", &["z"], "new quiz", "Make a quiz, with the selected questions if there are any.").in_bar();
/// Imports questions from a QTI or GIFT file, after a preview.
pub const IMPORT_ITEMS: Action = Action::new(
    "import",
    &["i"],
    "import",
    "Import questions from Canvas (QTI 1.2) or Moodle (GIFT). You see them first.",
);
pub const PRACTICE_DRAFTS: Action =
    Action::new("practice-drafts", &["v"], "practice drafts", "Generate practice from the materials, and review it.");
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
        PRACTICE_DRAFTS,
        IMPORT_ITEMS,
        ADD_TOML,
        EDIT_TOML,
    ],
};
pub const BANK_SCOPE: Scope = Scope { name: "bank", title: "Question bank", groups: &[&BANK_ITEMS, &LIST] };

pub const ADD_TOML: Action =
    Action::new("add-toml", &["N"], "add as TOML", "Write new questions as TOML in your own editor.");
