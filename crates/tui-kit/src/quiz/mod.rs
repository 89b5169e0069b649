//! The widgets and keys for answering questions. Students take quizzes with them, and staff rehearse.

pub mod actions;
pub mod backticks;
pub mod essay;
pub mod field;
pub mod question_view;
pub mod scroll;

use lectern_proto::v1::{self, Answer, ItemKind};

use crate::screen::Confirm;

/// Returns true if `answer` is present and not empty.
pub fn is_answered(answer: Option<&Answer>) -> bool {
    answer.is_some_and(|answer| !answer.chosen.is_empty() || !answer.text.is_empty())
}

/// Returns the question to ask before removing `answer`, if it has typed text.
pub fn removal_question(answer: Option<&Answer>) -> Option<Confirm> {
    answer.is_some_and(|answer| !answer.text.is_empty()).then(|| Confirm {
        question: "Remove the answer that you typed?".into(),
        consequence: "You can't undo this.".into(),
        yes: "remove".into(),
    })
}

/// Returns true if the question takes a typed answer.
pub fn is_typed(question: &v1::Question) -> bool {
    matches!(question.kind(), ItemKind::Numeric | ItemKind::ShortText | ItemKind::Essay)
}

/// Returns the answer after the student picks option `number`.
///
/// For a single-choice question, the option replaces the answer. For a multiple-choice question, the option is toggled.
/// For an ordering question, the option is appended, or removed if it was already picked.
pub fn pick_option(question: &v1::Question, before: Option<&Answer>, number: u32) -> Answer {
    let mut chosen = before.map_or_default(|answer| answer.chosen.clone());
    match (question.kind(), chosen.iter().position(|it| *it == number)) {
        (ItemKind::Choices, Some(at)) => {
            chosen.remove(at);
        }
        (ItemKind::Choices, None) => {
            chosen.push(number);
            chosen.sort_unstable();
        }
        // Remove the option and all options after it.
        (ItemKind::Ordering, Some(at)) => chosen.truncate(at),
        (ItemKind::Ordering, None) => chosen.push(number),
        _ => chosen = vec![number],
    }
    Answer { chosen, text: String::new() }
}

/// Returns true if the answer can be saved. An answer to an ordering question must contain all options or none.
pub fn is_complete(question: &v1::Question, answer: &Answer) -> bool {
    question.kind() != ItemKind::Ordering || answer.chosen.is_empty() || answer.chosen.len() == question.options.len()
}
