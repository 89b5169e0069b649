//! A round as the student sees it.

use lectern_proto::internal::v1::{AttemptQuestionRecord, CourseRecord, RoundRecord};
use lectern_proto::v1;

use super::is_over;
use crate::access::prelude::*;
use crate::records::quizzes::practice::{PracticeTopic, PracticeTopics, Progress};
use crate::records::quizzes::reserved_items::ReservedItems;
use crate::records::quizzes::{bank, results};
use crate::requests::quizzes::practice::views;

const MAX_TEXT_BYTES: usize = 400;
/// After this many bad rounds in a row, another one is not the next step.
const MAX_BAD_ROUNDS: u32 = 2;

pub(crate) fn to_proto(progress: &Progress<'_>, round: &RoundRecord) -> StoreResult<v1::PracticeRound> {
    Ok(v1::PracticeRound {
        topic: round.topic.clone(),
        size: round.size,
        results: round.answers.iter().map(|answer| answer.right).collect(),
        review: round.review,
        extra: round.extra,
        mastery: Some(views::topic_mastery(progress, &round.topic)?),
    })
}

/// Returns how a round ended, or `None` if it goes on.
pub(crate) fn summary(
    view: &View<'_>,
    course: &CourseRecord,
    reserved: &ReservedItems,
    progress: &Progress<'_>,
    round: &RoundRecord,
) -> Result<Option<v1::RoundSummary>> {
    if !is_over(round) {
        return Ok(None);
    }

    let topics = PracticeTopics::read(view, course, reserved)?;
    // The staff may have moved the last question to another topic.
    let emptied = PracticeTopic { name: round.topic.clone(), originals: Vec::new() };
    let next = progress.next_topic(&topics)?;
    Ok(Some(v1::RoundSummary {
        before: Some(views::bare_level(&round.topic, round.level_before)),
        topic: Some(views::practice_topic(progress, topics.get(&round.topic).unwrap_or(&emptied))?),
        missed: missed_questions(view, course, reserved, round)?,
        next: next.map(|topic| views::practice_topic(progress, topic)).transpose()?,
        needs_help: progress.record(&round.topic)?.bad_rounds >= MAX_BAD_ROUNDS,
    }))
}

/// Returns the first miss of each family, except in questions that have since been withdrawn or put into a quiz.
fn missed_questions(
    view: &View<'_>,
    course: &CourseRecord,
    reserved: &ReservedItems,
    round: &RoundRecord,
) -> StoreResult<Vec<v1::MissedQuestion>> {
    // Each question is kept with the number of its original.
    let mut missed: Vec<(u32, v1::MissedQuestion)> = Vec::new();
    for answer in &round.answers {
        let Some(item) = bank::read(view.store, course.id(), answer.item)? else { continue };
        let original = if item.variant_of == 0 { item.number } else { item.variant_of };

        if let Some((_, question)) = missed.iter_mut().find(|(number, _)| *number == original) {
            question.corrected = answer.right;
        } else if !answer.right && reserved.is_open(view.store, &item)? {
            let content = bank::version(view.store, &item.item_id, answer.version)?;
            let right_answer = shortened(&right_answer(&content));
            missed.push((
                original,
                v1::MissedQuestion { prompt: shortened(&content.prompt), corrected: false, right_answer },
            ));
        }
    }
    Ok(missed.into_iter().map(|(_, question)| question).collect())
}

fn right_answer(content: &v1::ItemContent) -> String {
    let order = (1..).take(content.options.len()).collect();
    let result = results::result(content, &AttemptQuestionRecord { order, ..Default::default() }, true);
    if result.right_options.is_empty() {
        return result.right_texts.join(" or ");
    }

    let options = result.right_options.iter().filter_map(|number| content.options.get(*number as usize - 1));
    options.map(|option| option.text.as_str()).collect::<Vec<_>>().join("; ")
}

fn shortened(text: &str) -> String {
    text[..text.floor_char_boundary(MAX_TEXT_BYTES)].into()
}
