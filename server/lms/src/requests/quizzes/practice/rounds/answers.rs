//! Remembers what an answer means for later: a miss must return, a round gives a level, and a secure topic must be
//! reviewed.

use lectern_proto::internal::v1::{
    CourseRecord, MissRecord, PracticeRecord, RoundAnswerRecord, RoundRecord, TopicPracticeRecord,
};

use super::is_over;
use crate::access::prelude::*;
use crate::records::quizzes::practice::{Family, Progress};

/// The most misses that are remembered in a topic. The oldest are forgotten first.
const MAX_MISSES: usize = 30;
/// The days until a secure topic's next review, by the number of reviews passed in a row.
const REVIEW_GAPS: [i16; 4] = [2, 7, 21, 60];
/// A review is passed with at most this many misses.
const MISSES_IN_PASSED_REVIEW: usize = 1;

/// Adds an answer to the question's round, if it has one. The student's mastery must already include the answer.
pub(crate) fn record_answer(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    family: &Family,
    asked: &mut PracticeRecord,
    right: bool,
) -> Result<()> {
    let Some(round) = &mut asked.round else { return Ok(()) };
    round.answers.push(RoundAnswerRecord { item: asked.item, version: asked.version, right });

    let user_id = tx.actor.user_id().to_owned();
    if is_over(round) {
        grant_level(tx, course, &user_id, round)?;
    }

    let view = tx.view();
    let progress = Progress::read(&view, course, &user_id)?;
    let mut record = progress.record(&round.topic)?;
    record.last_number = asked.number;
    record.last_item = asked.item;

    let is_retry = record.misses.iter().any(|miss| family.contains(miss.item));
    record.misses.retain(|miss| !family.contains(miss.item));
    if !right {
        // Whoever has just read the solution twice needs the notes or a night's sleep, not a third try.
        let wait_until_ms = is_retry.then(|| progress.today.later_ms(1));
        record.misses.push(MissRecord { item: asked.item, number: asked.number, wait_until_ms });
        record.misses.drain(..record.misses.len().saturating_sub(MAX_MISSES));
    }

    if is_over(round) {
        record.bad_rounds = if is_bad(round) { record.bad_rounds + 1 } else { 0 };
        schedule_review(&progress, round, &mut record)?;
    }
    tx.put(tables::TopicPractice, (course.id(), &*user_id, &*record.topic), &record);
    Ok(())
}

/// Gives the student a level in the topic of a finished round, unless they mostly asked for the solutions.
fn grant_level(tx: &mut Tx<'_, '_>, course: &CourseRecord, user_id: &UserId, round: &RoundRecord) -> StoreResult<()> {
    let key = (course.id(), user_id, &*round.topic);
    let Some(mut skill) = tx.store.get(tables::Skills, key)? else { return Ok(()) };
    if !skill.has_finished_round && skill.answers * 2 >= round.size {
        skill.has_finished_round = true;
        tx.put(tables::Skills, key, &skill);
    }
    Ok(())
}

fn misses(round: &RoundRecord) -> usize {
    round.answers.iter().filter(|answer| !answer.right).count()
}

fn is_bad(round: &RoundRecord) -> bool {
    misses(round) * 2 > round.answers.len()
}

/// Sets the next review after a round. Practising ahead of a review doesn't move it.
fn schedule_review(progress: &Progress<'_>, round: &RoundRecord, record: &mut TopicPracticeRecord) -> StoreResult<()> {
    if !progress.is_secure(&round.topic)? {
        record.review_at_ms = None;
        record.reviews_passed = 0;
        return Ok(());
    }

    if progress.is_review_due(record) {
        record.reviews_passed = if misses(round) <= MISSES_IN_PASSED_REVIEW { record.reviews_passed + 1 } else { 0 };
    } else if record.review_at_ms.is_some() {
        return Ok(());
    }

    let gap = REVIEW_GAPS[(record.reviews_passed as usize).min(REVIEW_GAPS.len() - 1)];
    record.review_at_ms = Some(progress.today.later_ms(gap));
    Ok(())
}
