//! Gives the tutor the data it needs to avoid leaking solutions.
//!
//! The tutor can only read what the asker can read, so the tutor doesn't know the correct answers. For each question,
//! the tutor gets two extra inputs. The first is the list of assignments that the question quotes, so that the tutor
//! can recognize graded work even if the asker doesn't name it. The second is a set of digests of the correct answers.

use std::collections::BTreeSet;

use lectern_documents::markdown::without_comments;
use lectern_proto::fingerprint::Quotes;
use lectern_proto::internal::v1::{CourseRecord, ThreadRecord};
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::quizzes::right_answers;
use crate::records::{assignment, audience};
use crate::requests::messages::threads::check_message;
use crate::requests::messages::threads::tutor::thread_for_tutor;
use crate::rules::quizzes::exams;

/// The number of most recent messages that are searched for quotes.
const MAX_SCANNED_MESSAGES: usize = 50;
/// The maximum number of bytes searched for quotes. The language model receives less text than this. The limit is still
/// low enough that every word sequence can be indexed.
const MAX_SCANNED_BYTES: usize = 2 * limits::BODY_BYTES;

/// Returns the assignments that a question quotes, and digests of the correct answers that the tutor must not reveal.
pub fn guard_answer(view: &View<'_>, request: &v1::GuardAnswerRequest) -> Result<v1::GuardAnswerResponse> {
    if view.actor.is_previewing() {
        return guard_preview(view, request);
    }

    view.actor.require_tutor()?;
    let (course, thread) = thread_for_tutor(view.store, &request.course, request.number)?;
    // Check for a running exam now. The answer is streamed to the student before it is saved, so a check at saving time
    // would be too late.
    exams::require_no_running_exam(view.store, thread.author_user_id())?;
    if request.key.is_empty() {
        return Ok(v1::GuardAnswerResponse::default());
    }
    let key = <[u8; 32]>::try_from(&*request.key).map_err(|_| because::bad_key_length())?;
    let quotes = Quotes::new(&question_text(view, &thread)?);
    let about = lookup::assignment(view.store, course.id(), &thread.assignment_id)?;
    let assignment_slug = about.map_or_default(|assignment| assignment.slug);
    let right_answers::GuardedAnswers { fingerprint, quoted } =
        right_answers::guard(view, &course, &quotes, &assignment_slug, key)?;
    let quoted_slugs = quoted_assignments(view, &course, Some(thread.author_user_id()), &quotes, &quoted)?;
    Ok(v1::GuardAnswerResponse { quoted: quoted_slugs, fingerprint: Some(fingerprint.to_proto()) })
}

/// Guards the question of a staff member's imaginary student, who has no thread and no section.
fn guard_preview(view: &View<'_>, request: &v1::GuardAnswerRequest) -> Result<v1::GuardAnswerResponse> {
    let course = CourseAccess::open(view.store, view.actor, &request.course)?.course;
    check_message(&request.preview_text)?;
    let key = <[u8; 32]>::try_from(&*request.key).map_err(|_| because::bad_key_length())?;

    let quotes = Quotes::new(&request.preview_text);
    let guarded = right_answers::guard(view, &course, &quotes, &request.preview_assignment, key)?;
    Ok(v1::GuardAnswerResponse {
        quoted: quoted_assignments(view, &course, None, &quotes, &guarded.quoted)?,
        fingerprint: Some(guarded.fingerprint.to_proto()),
    })
}

/// Joins the thread's title and the asker's recent messages in order, so that a quote split across two messages is
/// still found.
fn question_text(view: &View<'_>, thread: &ThreadRecord) -> Result<String> {
    let messages = view.store.records(
        tables::ThreadMessages,
        &*thread.thread_id,
        None,
        Order::Descending,
        MAX_SCANNED_MESSAGES,
    )?;
    let newest_first = messages.into_iter().map(|(_, message)| message);
    let mut remaining_bytes = MAX_SCANNED_BYTES;
    let latest = newest_first.filter(|message| message.author_user_id == thread.author_user_id).map_while(|message| {
        remaining_bytes = remaining_bytes.checked_sub(message.body.len())?;
        Some(message.body)
    });
    let mut texts: Vec<String> = latest.collect();
    texts.push(thread.title.clone());
    texts.reverse();
    Ok(texts.join("\n"))
}

/// Returns the slug of each assignment that is listed in `quizzes` or has its description quoted in the question.
/// Unpublished assignments and those of other sections are left out, because the asker can't read them.
fn quoted_assignments(
    view: &View<'_>,
    course: &CourseRecord,
    asker_id: Option<&UserId>,
    quotes: &Quotes,
    quizzes: &BTreeSet<String>,
) -> Result<Vec<String>> {
    let mut found = Vec::new();
    let limit = assignment::MAX_ASSIGNMENTS;
    paging::each(view.store, tables::Assignments, course.id(), limit, |assignment| {
        let description = assignment.settings.as_ref().map_or("", |settings| &settings.description);
        let is_quoted = quizzes.contains(&assignment.slug) || quotes.contains(&without_comments(description));
        if !assignment.deleted
            && assignment::is_published(&assignment)
            && is_quoted
            && asker_id.map_or(Ok(true), |id| audience::includes(view.store, &assignment, id))?
        {
            found.push(assignment.slug);
        }
        Ok(())
    })?;
    Ok(found)
}
