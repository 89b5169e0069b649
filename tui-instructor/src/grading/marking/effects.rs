//! Runs the effects that guard typed grades, and passes their outcomes to the grading session.
//!
//! These aren't operations, because they belong to no screen, are retried until the cluster decides, and keep their
//! idempotency keys in the drafts on disk.

use lectern_client::{Call, Reason};
use lectern_frontend::features::coursework::local_drafts;
use lectern_frontend::session::Session;
use lectern_proto::v1;
use lectern_proto::v1::score_write::Request;
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::shared::{call, call_with_key};

use super::grade_drafts::{self, Drafts};
use super::line_comments::LineRef;
use super::{loading, retry};
use crate::app::effects::{self, Effect};
use crate::app::model::{AssignmentRef, WorkRef};
use crate::app::{Cx, Instructor};
use crate::grading::score_notes;
use crate::rule_change::ScoreReview;

#[derive(Clone, Debug, PartialEq)]
pub enum Message {
    /// Saving a grade or rubric scores failed with a transient error, and will be retried.
    Retrying {
        work_ref: WorkRef,
        /// The save's idempotency key.
        key: String,
        /// The transient error.
        failure: Failure,
    },
    /// The cluster saved or refused a grade.
    GradeSaved {
        work_ref: WorkRef,
        /// The save's idempotency key.
        key: String,
        /// The updated grade, or the refusal.
        result: Result<v1::Grade, Failure>,
    },
    /// The cluster saved or refused rubric scores.
    MarksSaved {
        work_ref: WorkRef,
        /// The save's idempotency key.
        key: String,
        /// The updated rubric scores, or the refusal.
        result: Result<Box<v1::SetMarksResponse>, Failure>,
    },
    /// A warning about a grade that was just saved, if there is one.
    ScoreNote(Option<String>),
    /// The cluster saved or refused a line comment.
    LineCommentSaved {
        /// The line that was commented on.
        line_ref: LineRef,
        /// The save's idempotency key.
        key: String,
        /// All current line comments on the attempt, or the refusal.
        result: Result<Vec<v1::LineComment>, Failure>,
    },
    /// Who is grading which student, after the user's own hold has changed.
    Holds(AssignmentRef, Result<Vec<v1::GradingHold>, Failure>),
    /// An assignment's unsaved grades, loaded from the local disk.
    DraftsLoaded(AssignmentRef, Drafts),
    /// Whether an assignment's unsaved grades were written to the local disk.
    DraftsSaved(AssignmentRef, bool),
}

impl From<Message> for effects::Message {
    fn from(message: Message) -> Self {
        Self::Marking(message)
    }
}

pub async fn save_grade(
    key: String,
    work_ref: WorkRef,
    request: v1::SetGradeRequest,
    session: &Session,
    reply: &Reply<Instructor>,
) -> effects::Message {
    let result = save(&key, &work_ref, request, Request::SetGrade, session, reply).await;
    let result = result.map(|response| response.grade.unwrap_or_default());
    let is_graded = result.is_ok();

    let saved = Message::GradeSaved { work_ref: work_ref.clone(), key, result };
    if is_graded { follow_with_note(saved, &work_ref, session, reply).await } else { saved.into() }
}

/// Saves rubric scores.
pub async fn save_marks(
    key: String,
    work_ref: WorkRef,
    request: v1::SetMarksRequest,
    session: &Session,
    reply: &Reply<Instructor>,
) -> effects::Message {
    let result = save(&key, &work_ref, request, Request::SetMarks, session, reply).await.map(Box::new);
    let is_graded = result.as_ref().is_ok_and(|response| response.grade.is_some());

    let saved = Message::MarksSaved { work_ref: work_ref.clone(), key, result };
    if is_graded { follow_with_note(saved, &work_ref, session, reply).await } else { saved.into() }
}

/// Reports the save first, so that the grader doesn't wait for the note.
async fn follow_with_note(
    saved: Message,
    work_ref: &WorkRef,
    session: &Session,
    reply: &Reply<Instructor>,
) -> effects::Message {
    reply.send(saved.into()).await;
    Message::ScoreNote(score_notes::after_grading(&work_ref.hw, &work_ref.user, session).await).into()
}

/// Asks the grader if a request replaces, hides or lowers a score.
///
/// Then sends it until the cluster accepts or refuses it, and reports each retry.
async fn save<R: Call>(
    key: &str,
    work_ref: &WorkRef,
    request: R,
    to_write: fn(R) -> Request,
    session: &Session,
    reply: &Reply<Instructor>,
) -> Result<R::Response, Failure> {
    let attempt = || call_with_key(session, key, request.clone(), reply);
    let on_retry =
        |failure| reply.send(Message::Retrying { work_ref: work_ref.clone(), key: key.into(), failure }.into());

    let write = to_write(request.clone());
    let review = || async { ScoreReview::of(write.clone(), session).await.map_err(Failure::from) };
    retry::until_decided(review, on_retry, tokio::time::sleep).await?.confirm(reply).await?;

    retry::until_decided(attempt, on_retry, tokio::time::sleep).await
}

pub async fn save_line_comment(
    key: String,
    line_ref: LineRef,
    request: v1::CommentOnLineRequest,
    session: &Session,
    reply: &Reply<Instructor>,
) -> effects::Message {
    let attempt = || call_with_key(session, &key, request.clone(), reply);
    let result = retry::until_decided(attempt, |_| std::future::ready(()), tokio::time::sleep).await;
    Message::LineCommentSaved { line_ref, key, result: result.map(|response| response.comments) }.into()
}

/// Places or releases a hold. It is only informational, so nothing waits for it and failures aren't shown.
pub async fn hold(WorkRef { hw, user }: WorkRef, session: &Session, reply: &Reply<Instructor>) -> effects::Message {
    let request = v1::HoldGradingRequest { user, ..hw.request() };
    Message::Holds(hw, call(session, request, reply).await.map(|response| response.holds)).into()
}

/// Reads a grader's draft file.
pub async fn load_drafts(username: &str, hw: AssignmentRef, session: &Session) -> effects::Message {
    let drafts = local_drafts::read(grade_drafts::path(session, username, &hw)).await;
    Message::DraftsLoaded(hw, drafts).into()
}

/// Replaces the drafts `before` in a grader's draft file.
pub async fn save_drafts(
    username: &str,
    hw: AssignmentRef,
    before: Drafts,
    drafts: Drafts,
    session: &Session,
) -> effects::Message {
    let succeeded = grade_drafts::replace(grade_drafts::path(session, username, &hw), before, drafts).await;
    Message::DraftsSaved(hw, succeeded).into()
}

/// Updates the grading session, and sends the save that waited for this outcome, if any.
pub fn received(message: Message, cx: &mut Cx<'_>) {
    match message {
        Message::Retrying { work_ref, key, failure } => cx.model.grading.set_waiting(&work_ref, &key, failure),
        Message::GradeSaved { work_ref, key, result } => {
            report_save_outcome(&work_ref, result.as_ref().err(), cx);
            let next = cx.model.grading.finish_grade_save(&work_ref, &key, result);
            continue_with(next, &work_ref.hw, cx);
        }
        Message::MarksSaved { work_ref, key, result } => {
            report_save_outcome(&work_ref, result.as_ref().err(), cx);
            let next = cx.model.grading.finish_marks_save(&work_ref, &key, result.map(|response| *response));
            continue_with(next, &work_ref.hw, cx);
        }
        Message::LineCommentSaved { line_ref, key, result } => {
            let next = cx.model.grading.pending_comments.finish_save(&line_ref, &key, result.as_deref().ok());
            match result {
                Ok(comments) => cx.model.grading.set_line_comments(&line_ref.work_ref, line_ref.attempt, comments),
                Err(failure) => {
                    let prefix = format!("{}: comment on line {} NOT saved", line_ref.work_ref.user, line_ref.line);
                    cx.toast(Tone::Bad, format!("{prefix}: {}", failure.sentence()));
                }
            }
            continue_with(next, &line_ref.work_ref.hw, cx);
        }
        Message::Holds(hw, Ok(holds)) => drop(cx.model.cache.holds.insert(hw, holds)),
        Message::ScoreNote(Some(note)) => cx.toast(Tone::Plain, note),
        Message::ScoreNote(None) | Message::Holds(_, Err(_)) => {}
        Message::DraftsLoaded(hw, drafts) => restore_drafts(&hw, drafts, cx),
        Message::DraftsSaved(hw, succeeded) => {
            cx.model.grading.finish_draft_write(&hw, succeeded);
            persist_drafts(&hw, cx);
        }
    }
}

fn continue_with(next: Option<Effect>, hw: &AssignmentRef, cx: &mut Cx<'_>) {
    if let Some(effect) = next {
        cx.run(effect);
    }
    persist_drafts(hw, cx);
}

/// Writes an assignment's unsaved input to its draft file. Only one write runs at a time, so an older write can't
/// overwrite a newer one.
pub fn persist_drafts(hw: &AssignmentRef, cx: &mut Cx<'_>) {
    if let Some((before, drafts)) = cx.model.grading.begin_draft_write(hw) {
        cx.run(Effect::SaveDrafts { username: cx.model.account.username.clone(), hw: hw.clone(), before, drafts });
    }
}

/// Restores drafts loaded from disk. Drops a draft if its student is no longer in the submission list, since nobody
/// could save or discard that draft. This also happens if posting the grades changed the name under which the student
/// is listed.
fn restore_drafts(hw: &AssignmentRef, mut drafts: Drafts, cx: &mut Cx<'_>) {
    if let Some(rows) = cx.model.cache.submissions.get(hw) {
        let listed = || rows.iter().filter_map(|row| row.submitter.as_ref());
        drafts.retain(|key, _| listed().any(|person| person.username == grade_drafts::student_of(key)));
    }
    for comment in cx.model.grading.restore_drafts(hw, drafts) {
        cx.run(comment);
    }
    persist_drafts(hw, cx);
}

/// Notifies the user if a grade was refused, or if a previously refused grade is now saved. Reloads the submission
/// after a conflict.
fn report_save_outcome(work_ref: &WorkRef, failure: Option<&Failure>, cx: &mut Cx<'_>) {
    let Some(failure) = failure else {
        if cx.model.grading.refused.remove(work_ref) {
            cx.toast(Tone::Good, format!("{}: grade saved.", work_ref.user));
        }
        return;
    };
    cx.model.grading.refused.insert(work_ref.clone());
    cx.toast(Tone::Bad, format!("{}: grade NOT saved: {}", work_ref.user, failure.sentence()));
    if failure.has_reason(Reason::StaleRevision) || failure.has_reason(Reason::AttemptRequired) {
        // Another grader changed the grade, or the student submitted meanwhile. Reload the submission. Its new state
        // then appears next to the typed input, and becomes the base for the next save.
        loading::reload_work(work_ref, cx);
        loading::load_submissions(&work_ref.hw, cx);
    }
}
