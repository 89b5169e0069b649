//! Keeps the questions of running quiz attempts out of practice.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{AttemptQuestionRecord, QuizRecord};

use crate::access::prelude::*;
use crate::records::quizzes::attempt;
use crate::records::quizzes::quiz::Pools;

/// Reserves the questions of an attempt that is starting, because it keeps them even if the quiz or the question bank
/// changes later.
///
/// The rest of the pools is reserved with them, so only the first start in a hall writes the quiz's record.
pub(crate) fn reserve_questions(
    tx: &mut Tx<'_, '_>,
    quiz: &QuizRecord,
    pools: &Pools,
    questions: &[AttemptQuestionRecord],
) -> Result<()> {
    let is_first = attempt::has_no_open_attempts(&*tx.store, quiz.assignment_id())?;
    if !is_first && questions.iter().all(|question| quiz.asked.binary_search(&question.item).is_ok()) {
        return Ok(());
    }

    let mut asked: BTreeSet<u32> = questions.iter().map(|question| question.item).collect();
    asked.extend(pools.0.iter().flatten());
    if !is_first {
        asked.extend(&quiz.asked);
    }
    if !asked.iter().eq(&quiz.asked) {
        let quiz = QuizRecord { asked: asked.into_iter().collect(), ..quiz.clone() };
        tx.put(tables::Quizzes, (quiz.course_id(), quiz.assignment_id()), &quiz);
    }
    Ok(())
}
