//! Keeps the questions of running quiz attempts out of practice.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{AttemptQuestionRecord, QuizRecord};

use crate::access::context::Tx;
use crate::records::quizzes::attempt;
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::tables;

/// Reserves the questions of an attempt that is starting.
///
/// The attempt keeps these questions even if the quiz or the question bank changes later.
pub(crate) fn reserve_questions(
    tx: &mut Tx<'_, '_>,
    mut quiz: QuizRecord,
    questions: &[AttemptQuestionRecord],
) -> Result<()> {
    let mut asked: BTreeSet<u32> = questions.iter().map(|question| question.item).collect();
    if !attempt::has_no_open_attempts(&*tx.store, quiz.assignment_id())? {
        asked.extend(&quiz.asked);
    }
    if !asked.iter().eq(&quiz.asked) {
        quiz.asked = asked.into_iter().collect();
        tx.put(tables::Quizzes, (quiz.course_id(), quiz.assignment_id()), &quiz);
    }
    Ok(())
}
