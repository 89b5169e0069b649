//! Selects the questions that the regrade of a topic covers.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::internal::v1::{CourseRecord, ItemRecord, QuizRecord};
use lectern_proto::v1::{QuizEntry, RegradeRule};

use crate::records::quizzes::{bank, quiz, regrade};
use crate::store::prelude::*;

/// Returns the questions on a topic that a quiz can ask, has asked or has regraded. For a new key, returns only those
/// that were edited after an attempt got them.
pub(super) fn questions(
    store: &dyn Store,
    course: &CourseRecord,
    quiz: &QuizRecord,
    topic: &str,
    rule: RegradeRule,
) -> Result<Vec<ItemRecord>> {
    let asked = asked_versions(store, quiz)?;
    let entries = quiz.settings.clone().unwrap_or_default().entries;
    let is_in_quiz = |item: &ItemRecord| {
        asked.contains_key(&item.number)
            || entries.iter().any(|entry| can_ask(entry, item))
            || !quiz::regrades_of(quiz, item.number).is_empty()
    };

    let mut items = bank::all(store, course.id())?;
    items.retain(|item| bank::matches_filter(item, topic, 0) && is_in_quiz(item));
    if items.is_empty() {
        return refuse(because::no_topic_to_regrade(&topic));
    }
    if rule != RegradeRule::NewKey {
        return Ok(items);
    }

    let mut edited = Vec::new();
    for item in items {
        let versions = asked.get(&item.number).into_iter().flatten().copied();
        let older: Vec<u32> = versions.filter(|version| *version < item.version).collect();
        for version in &older {
            require_key_fits(store, &item, *version)?;
        }
        if !older.is_empty() {
            edited.push(item);
        }
    }
    if edited.is_empty() {
        return refuse(because::no_new_keys(&topic));
    }
    Ok(edited)
}

/// Returns the versions of each question that the quiz's attempts have, by the question's number.
fn asked_versions(store: &dyn Store, quiz: &QuizRecord) -> Result<BTreeMap<u32, BTreeSet<u32>>> {
    let mut asked: BTreeMap<u32, BTreeSet<u32>> = BTreeMap::new();
    paging::each(store, tables::QuizAttempts, quiz.assignment_id(), limits::STUDENTS_COUNTED, |attempt| {
        for question in &attempt.questions {
            asked.entry(question.item).or_default().insert(question.version);
        }
        Ok(())
    })?;
    Ok(asked)
}

fn can_ask(entry: &QuizEntry, item: &ItemRecord) -> bool {
    entry.item == item.number || entry.pool.as_ref().is_some_and(|pool| bank::is_in_pool(item, pool))
}

/// Refuses if both the text and the key have changed since `version`, as when a generator ran with another seed. The
/// new key would then be the answer to a question that the student never saw.
fn require_key_fits(store: &dyn Store, item: &ItemRecord, version: u32) -> Result<()> {
    let asked = bank::version(store, &item.item_id, version)?;
    let latest = bank::version(store, &item.item_id, item.version)?;
    if asked.prompt != latest.prompt && regrade::is_other_key(&asked, &latest) {
        return refuse(because::rewritten_since_asked(&item.number));
    }
    Ok(())
}
