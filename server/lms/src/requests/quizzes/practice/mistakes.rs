//! Remembers a student's latest wrong answers in practice, so that the tutor can address them.
//!
//! Mistakes in quizzes aren't kept, because a quiz may hide its questions and results.

use lectern_proto::internal::v1::{AttemptQuestionRecord, MistakeRecord, PracticeRecord};
use lectern_proto::v1::{self, ItemContent};

use crate::access::prelude::*;
use crate::records::quizzes::practice::Family;
use crate::records::quizzes::reserved_items::ReservedItems;
use crate::records::quizzes::{bank, score};

const MISTAKES_PER_TOPIC: usize = 3;
const MAX_ANSWER_BYTES: usize = 100;
const MAX_QUESTION_BYTES: usize = 400;
const MAX_TOPICS: usize = 200;

/// Records the caller's wrong answer, or forgets an earlier mistake in the question's family if the answer is now right.
pub(super) fn record(
    tx: &mut Tx<'_, '_>,
    family: &Family,
    asked: &PracticeRecord,
    content: &ItemContent,
    answered: &AttemptQuestionRecord,
) -> Result<()> {
    let user_id = tx.actor.user_id().to_owned();
    for topic in &content.topics {
        let key = (family.original().course_id(), &*user_id, &**topic);
        let Some(mut skill) = tx.store.get(tables::Skills, key)? else { continue };
        skill.mistakes.retain(|mistake| !family.contains(mistake.item));
        if !answered.right {
            let answer = answer_text(content, answered);
            skill.mistakes.push(MistakeRecord { item: asked.item, version: asked.version, answer });
            skill.mistakes.drain(..skill.mistakes.len().saturating_sub(MISTAKES_PER_TOPIC));
        }
        tx.put(tables::Skills, key, &skill);
    }
    Ok(())
}

fn answer_text(content: &ItemContent, answered: &AttemptQuestionRecord) -> String {
    let option = |position: u32| Some(content.options.get((position as usize).checked_sub(1)?)?.text.as_str());
    let chosen: Vec<&str> = score::chosen_positions(answered).into_iter().filter_map(option).collect();
    let mut text = chosen.join(", ") + answered.answer.as_ref().map_or("", |answer| answer.text.as_str());
    text.truncate(text.floor_char_boundary(MAX_ANSWER_BYTES));
    text
}

/// Returns the caller's mistakes, except in questions that have since been withdrawn or put into a quiz.
pub(crate) fn for_tutor(view: &View<'_>, access: &CourseAccess) -> Result<Vec<v1::Mistake>> {
    let course_id = access.course.id();
    let prefix = (course_id, view.actor.user_id());
    let skills = view.store.records(tables::Skills, prefix, None, Order::Ascending, MAX_TOPICS)?;
    let mut found = Vec::new();
    if skills.iter().all(|(_, skill)| skill.mistakes.is_empty()) {
        return Ok(found);
    }
    let reserved = ReservedItems::read(view, &access.course)?;
    for (_, skill) in skills {
        for mistake in skill.mistakes {
            let Some(item) = bank::read(view.store, course_id, mistake.item)? else { continue };
            if reserved.is_open(view.store, &item)? {
                let mut question = bank::version(view.store, &item.item_id, mistake.version)?.prompt;
                question.truncate(question.floor_char_boundary(MAX_QUESTION_BYTES));
                found.push(v1::Mistake { topic: skill.topic.clone(), question, answer: mistake.answer });
            }
        }
    }
    Ok(found)
}
