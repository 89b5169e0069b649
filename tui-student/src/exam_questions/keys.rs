//! The actions and key bindings of this feature's screens.

use lectern_tui_kit::action::{Action, Group, LIST, Scope};

pub const ASK_STAFF: Action =
    Action::new("ask-staff", &["f6"], "ask staff", "Ask the staff privately, or read their answer.").in_bar().in_text();
pub const ASK_AGAIN: Action = Action::new("ask", &["a"], "ask", "Ask the staff another question.").in_bar();
const EXAM_QUESTIONS: Group = Group { name: "exam-questions", title: "Your questions", actions: &[ASK_AGAIN] };
/// The list of the student's questions about a quiz or an exam.
pub const EXAM_QUESTIONS_SCOPE: Scope =
    Scope { name: "exam-questions", title: "Questions during an exam", groups: &[&EXAM_QUESTIONS, &LIST] };
