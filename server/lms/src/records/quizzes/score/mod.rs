//! Adds up the scores of an attempt's questions. Doesn't read the store.

pub(crate) use lectern_grading::quiz::{FULL_WEIGHT, mark, normalize_text, round_half_up};
use lectern_proto::internal::v1::{AttemptQuestionRecord, QuizAttemptRecord};
use lectern_proto::v1::Answer;

/// Returns whether the student chose an option or typed a non-blank answer.
pub(crate) fn is_answered(answer: Option<&Answer>) -> bool {
    answer.is_some_and(|answer| !answer.chosen.is_empty() || !answer.text.trim().is_empty())
}

/// Returns the original 1-based positions of the options that the student chose, in the order in which the student
/// listed them.
pub(crate) fn chosen_positions(question: &AttemptQuestionRecord) -> Vec<u32> {
    let shown = question.answer.iter().flat_map(|answer| &answer.chosen);
    shown.filter_map(|number| question.order.get((*number as usize).checked_sub(1)?).copied()).collect()
}

/// Returns the total score of an attempt whose questions have been scored. Dropped questions are left out. The score
/// for the other questions is scaled up, so that every attempt has the same maximum.
pub(crate) fn total(attempt: &QuizAttemptRecord) -> i64 {
    let counted = || attempt.questions.iter().filter(|question| !question.dropped);
    let score: i64 = counted().map(|question| question.score).sum();
    let possible: i64 = counted().map(|question| question.points).sum();
    if possible == 0 {
        // No question counts any more, so the student gets full points.
        return attempt.points_possible;
    }
    round_half_up(attempt.points_possible, score, possible)
}

#[cfg(test)]
mod tests;
