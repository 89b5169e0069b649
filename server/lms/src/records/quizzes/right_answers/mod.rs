//! Computes digests of right answers, so that the tutor can avoid revealing them.

use std::collections::BTreeSet;

use lectern_proto::fingerprint::{Fingerprint, Quotes};
use lectern_proto::internal::v1::CourseRecord;
use lectern_proto::v1::{ItemContent, ItemKind};

use crate::access::prelude::*;
use crate::records::quizzes::bank;
use crate::records::quizzes::reserved_items::ReservedItems;

/// The answers that the tutor must not reveal at the moment.
#[derive(Debug, Default)]
pub(crate) struct GuardedAnswers {
    /// Keyed digests of the right answers and their feedback.
    pub fingerprint: Fingerprint,
    /// The slugs of the quizzes whose questions the student quoted.
    pub quoted: BTreeSet<String>,
}

/// Returns digests of the right answers to questions that a quiz may still ask, and to their variants. Includes the questions that are quoted
/// in `quotes`, and all questions of the quiz `quiz_slug`.
pub(crate) fn guard(
    view: &View<'_>,
    course: &CourseRecord,
    quotes: &Quotes,
    quiz_slug: &str,
    key: [u8; 32],
) -> Result<GuardedAnswers> {
    let reserved = ReservedItems::read(view, course)?;
    let mut guarded = GuardedAnswers { fingerprint: Fingerprint::new(key), ..GuardedAnswers::default() };
    let limit = limits::ITEMS_PER_COURSE;
    paging::each(view.store, tables::Items, course.id(), limit, |item| {
        let quizzes = reserved.family_quizzes(view.store, &item)?;
        if quizzes.is_empty() {
            return Ok(());
        }
        let content = bank::version(view.store, &item.item_id, item.version)?;
        let is_quoted = quotes.contains(&content.prompt);
        if is_quoted {
            guarded.quoted.extend(quizzes.iter().map(|quiz| (*quiz).to_owned()));
        }
        if is_quoted || quizzes.contains(&quiz_slug) {
            add(&mut guarded.fingerprint, &content);
        }
        Ok(())
    })?;
    Ok(guarded)
}

/// Adds a question's right answers and feedback to the fingerprint. For an ordering question, only the feedback is
/// added, because the answer consists of options that the student already sees.
fn add(fingerprint: &mut Fingerprint, content: &ItemContent) {
    if content.kind() != ItemKind::Ordering {
        let options = content.options.iter().filter(|option| option.right).map(|option| &option.text);
        let numbers = content.numbers.iter().map(|number| &number.value);
        for answer in options.chain(numbers).chain(&content.accepted) {
            fingerprint.add_answer(answer);
        }
    }
    for feedback in [&content.feedback, &content.right_feedback, &content.wrong_feedback] {
        fingerprint.add_text(feedback);
    }
}

#[cfg(test)]
mod tests;
