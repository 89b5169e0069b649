//! Rounds: a few questions in one topic, which end with the student's level and the next step.

mod answers;
mod choice;
mod summary;

use lectern_proto::internal::v1::{CourseRecord, PracticeRecord, RoundRecord, TopicPracticeRecord};

use super::asking::{Next, Pick};
use crate::access::prelude::*;
use crate::records::mastery;
use crate::records::quizzes::bank;
use crate::records::quizzes::draw::Draw;
use crate::records::quizzes::practice::{Family, PracticeTopic, PracticeTopics, Progress};
use crate::records::quizzes::reserved_items::ReservedItems;

pub(super) use answers::record_answer;
use choice::Turn;
pub(super) use summary::{summary, to_proto};

/// The number of questions in a full round.
const ROUND_SIZE: usize = 5;

/// Returns what comes after `before`. `wanted` has the words of a topic, or is empty for any topic.
pub(super) fn next(
    view: &View<'_>,
    course: &CourseRecord,
    wanted: &str,
    before: Option<&PracticeRecord>,
    draw: &mut Draw,
) -> Result<Next> {
    let reserved = ReservedItems::read(view, course)?;
    let is_pending = match before {
        Some(before) => is_pending(view, course, &reserved, before)?,
        None => false,
    };
    if is_pending && wanted.is_empty() {
        return Ok(Next::Pending);
    }

    let topics = PracticeTopics::read(view, course, &reserved)?;
    let progress = Progress::read(view, course, view.actor.user_id())?;
    let topic = if wanted.is_empty() { default_topic(&progress, &topics, before)? } else { topics.find(wanted) };
    let Some(topic) = topic else { return Ok(Next::Nothing) };

    let open_round = before.and_then(open_round).filter(|round| round.topic == topic.name);
    if is_pending && open_round.is_some() {
        return Ok(Next::Pending);
    }

    let families = progress.families(topic)?;
    let record = progress.record(&topic.name)?;
    let round = match open_round {
        Some(round) => round.clone(),
        None => begin(&progress, &families, &record)?,
    };
    let before = before.cloned().unwrap_or_default();
    let is_beginning = progress.level(&topic.name)?.is_some_and(mastery::is_beginning);
    let turn = Turn {
        families: &families,
        misses: &record.misses,
        round: &round,
        before: &before,
        is_beginning,
        now_ms: view.now_ms,
    };
    let Some((item, retry)) = turn.pick(view, course.id(), &progress.coursework, draw)? else {
        return Ok(Next::Nothing);
    };
    Ok(Next::Question(Box::new(Pick { item, round: Some(round), retry })))
}

/// Returns the topic for a student who chooses none: that of their unfinished round, or else the one they need most.
pub(super) fn default_topic<'t>(
    progress: &Progress<'_>,
    topics: &'t PracticeTopics,
    latest: Option<&PracticeRecord>,
) -> StoreResult<Option<&'t PracticeTopic>> {
    match latest.and_then(open_round).and_then(|round| topics.get(&round.topic)) {
        Some(topic) => Ok(Some(topic)),
        None => progress.next_topic(topics),
    }
}

/// Returns true if the question is unanswered, and can still be practised.
fn is_pending(
    view: &View<'_>,
    course: &CourseRecord,
    reserved: &ReservedItems,
    asked: &PracticeRecord,
) -> StoreResult<bool> {
    if asked.done {
        return Ok(false);
    }
    match bank::read(view.store, course.id(), asked.item)? {
        Some(item) => reserved.allows_practice(view.store, &item),
        None => Ok(false),
    }
}

fn open_round(latest: &PracticeRecord) -> Option<&RoundRecord> {
    latest.round.as_ref().filter(|round| !is_over(round))
}

fn is_over(round: &RoundRecord) -> bool {
    round.answers.len() >= round.size as usize
}

/// Starts a round. It is shorter if the topic has too little left that can count or must return today.
fn begin(progress: &Progress<'_>, families: &[Family], record: &TopicPracticeRecord) -> StoreResult<RoundRecord> {
    let countable: usize = families.iter().map(Family::countable).sum();
    let size = if countable == 0 {
        families.len()
    } else {
        let first_misses = record.misses.iter().filter(|miss| miss.wait_until_ms.is_none());
        let missed = first_misses.filter_map(|miss| families.iter().find(|family| family.contains(miss.item)));
        countable + missed.filter(|family| family.countable() == 0).count()
    };

    Ok(RoundRecord {
        topic: record.topic.clone(),
        size: u32::try_from(size.min(ROUND_SIZE)).expect("a round is short"),
        answers: Vec::new(),
        review: progress.is_review_due(record),
        extra: countable == 0,
        level_before: progress.level(&record.topic)?,
    })
}
