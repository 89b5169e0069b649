//! Handles pledges and submissions.
//!
//! * A *pledge* records the files' digests and the current time before the upload starts. The pledge also opens the
//!   upload session. If the files arrive within the upload window, the pledge's time becomes the submission time, so a
//!   slow connection doesn't make a student late. The window is extended while chunks keep arriving (`uploads/`).
//! * A pledge of small work can carry the work itself, and is then submitted by the same command (`small/`).
//! * A *submission* exists only once all of its data is stored. The same command creates the submission and its files.
//! * Work sent after the assignment closes is never discarded. It is saved as a late-work request (`requests/messages/notifications/extensions.rs`).
//! * Each submission is a new attempt and never replaces an earlier one. `rules/settle/` decides which attempt
//!   counts.
//!
//! The queries for submissions are in `attempts.rs`.

mod by_staff;
mod small;

use std::rc::Rc;
use std::sync::{Arc, LazyLock};

use lectern_proto::internal::v1::{AssignmentRecord, FileUse, PledgeRecord, SubmissionRecord, UploadPurpose};
use lectern_proto::v1::{self, AssignmentSettings, EventKind, FileDeclaration, SubmissionType};

use crate::access::prelude::*;
use crate::records::assignment_settings::{accepts_type, max_file_bytes, max_text_bytes, takes_folders};
use crate::records::dates::{self, EffectiveDates};
use crate::records::earn_back::Window;
use crate::records::{admission, assignment, attempt_lock, late_terms, submission, team};
use crate::requests::coursework::uploads::{self, NewSession};
use crate::requests::deadlines::late_work;
use crate::rules::new_attempt::Work;
use crate::rules::{late_cost, missing, pushes, reused_files, stored_files, team_work, usage};
use crate::store::phrases::names;

pub(crate) use by_staff::submit_for_student;

/// The assignment that a student is submitting to, with the dates that apply to that student.
struct SubmissionTarget {
    access: Rc<CourseAccess>,
    assignment: Arc<AssignmentRecord>,
    dates: EffectiveDates,
}

impl SubmissionTarget {
    fn settings(&self) -> &AssignmentSettings {
        static UNSET: LazyLock<AssignmentSettings> = LazyLock::new(AssignmentSettings::default);
        self.assignment.settings.as_ref().unwrap_or_else(|| &UNSET)
    }
}

/// Records the files' digests with the current time, and opens an upload session for the files.
pub(crate) fn pledge(tx: &mut Tx<'_, '_>, request: &v1::PledgeRequest) -> Result<v1::PledgeResponse> {
    let target = load_target(tx, &request.course, &request.assignment)?;
    let now_ms = tx.now_ms();
    require_unlocked(&target, now_ms)?;
    admission::require_to_submit(&*tx.store, &target.assignment, tx.actor.user_id())?;
    require_attempts_left(tx, &target, now_ms)?;
    require_files(&target, request.directory)?;
    check_files(&target, &request.files)?;
    for (field, digest) in [("text_digest", &request.text_digest), ("comment_digest", &request.comment_digest)] {
        if !matches!(digest.len(), 0 | blake3::OUT_LEN) {
            return refuse(because::bad_text_digest(&field));
        }
    }
    let user_id = tx.actor.user_id().to_owned();
    let pledge_id = tx.ids.next_id();
    let session = uploads::open_session(
        tx,
        &NewSession {
            course: &target.access.course,
            purpose: UploadPurpose::Submission,
            assignment_id: target.assignment.id(),
            pledge_id: &pledge_id,
            directory: request.directory,
            files: &request.files,
        },
    )?;
    let content = if request.push.is_none() { request.content.as_ref() } else { None };
    let session = if content.is_some() { session } else { reused_files::add_to(tx, session)? };
    let session = pushes::add(tx, &target.access.course, session, request.push.as_ref())?;
    let pledge = PledgeRecord {
        course_id: target.assignment.course_id.clone(),
        assignment_id: target.assignment.assignment_id.clone(),
        submitter: Some(submission::by_user(&user_id)),
        pledged_at_ms: now_ms,
        expires_at_ms: session.expires_at_ms,
        upload_id: session.upload_id.clone(),
        directory: request.directory,
        after_lock: needs_consent(tx, &target, now_ms)?,
        text_digest: request.text_digest.clone(),
        comment_digest: request.comment_digest.clone(),
        unconfirmed_at_ms: tx.context.unconfirmed_at_ms,
        pledge_id,
    };
    if let Some(content) = content {
        return small::submit(tx, &target, pledge, session, content);
    }

    let key = (pledge.assignment_id(), &*user_id, &*pledge.pledge_id);
    tx.put_raw(tables::PledgesById, &pledge.pledge_id, tables::Pledges.key(key));
    tx.put(tables::Pledges, key, &pledge);
    tx.event(EventKind::Pledge, pledge.course_id(), &pledge.assignment_id, Audience::UserAndStaff(user_id.into()));
    Ok(v1::PledgeResponse { pledge: Some(submission::pledge_to_proto(&*tx.store, &pledge)?), submitted: None })
}

/// Submits a text, the uploaded files of a pledge, or both. After the assignment has closed, this creates a late-work
/// request instead.
pub(crate) fn submit(tx: &mut Tx<'_, '_>, request: &v1::SubmitRequest) -> Result<v1::SubmitResponse> {
    let target = load_target(tx, &request.course, &request.assignment)?;
    let (work, pledge) = check_work(tx, &target, request)?;
    accept_work(tx, &target, work, pledge)
}

/// Stores valid work as an attempt or a late-work request, if the assignment's dates and attempt limit allow it.
fn accept_work(
    tx: &mut Tx<'_, '_>,
    target: &SubmissionTarget,
    work: Work,
    pledge: Option<PledgeRecord>,
) -> Result<v1::SubmitResponse> {
    pushes::require_latest(tx, work.session.as_ref())?;
    require_unlocked(target, work.at_ms)?;
    if pledge.is_none() {
        // If there is a pledge, the assignment's prerequisite was already checked when the upload began.
        admission::require_to_submit(&*tx.store, &target.assignment, tx.actor.user_id())?;
    }
    require_attempts_left(tx, target, work.at_ms)?;
    if let Some(pledge) = &pledge {
        delete_pledge(tx, &pledge.pledge_id)?;
    }
    let user_id = tx.actor.user_id().to_owned();
    usage::charge_text(tx, &target.access.course, Some(&user_id), work.text.len() + work.comment.len())?;
    if needs_consent(tx, target, work.at_ms)? {
        let late_request = late_work::create_request(tx, &target.assignment, work)?;
        if pledge.is_some() {
            missing::upload_ended(tx, &target.assignment, &user_id)?;
        }
        let extension_request = Some(late_work::to_proto(&tx.view(), &target.access, late_request)?);
        return Ok(v1::SubmitResponse { extension_request, ..v1::SubmitResponse::default() });
    }
    let mut file_ids = store_files(tx, &work, FileUse::Submission, &target.assignment.assignment_id)?;
    let git = pushes::take_pack(tx, work.session.as_ref(), &mut file_ids)?;
    let submission = SubmissionRecord {
        submission_id: tx.ids.next_id(),
        course_id: target.assignment.course_id.clone(),
        assignment_id: target.assignment.assignment_id.clone(),
        submitter: Some(submission::by_user(&user_id)),
        submitted_at_ms: work.at_ms,
        stamped_at_ms: tx.now_ms(),
        due_at_ms: target.dates.due_at_ms,
        late: target.dates.is_late(work.at_ms),
        text_digest: submission::text_digest(&work.text),
        text: work.text,
        file_ids,
        git,
        directory: work.directory,
        comment: work.comment,
        idempotency_key: tx.idempotency_key.clone(),
        unconfirmed_at_ms: pledge.and_then(|pledge| pledge.unconfirmed_at_ms),
        ..SubmissionRecord::default()
    };
    let (submission, counted) = team_work::submit(tx, &target.assignment, submission)?;
    let counted =
        attempt_lock::mark(&*tx.store, &target.access.course, &target.assignment, &user_id, tx.now_ms(), counted)?;
    let submission = Some(submission::to_proto(&tx.view(), &target.access, &target.assignment, submission)?);
    Ok(v1::SubmitResponse { submission, extension_request: None, counted: Some(counted) })
}

/// Cancels one of the caller's unfinished pledges and drops its upload session.
pub(crate) fn withdraw_pledge(
    tx: &mut Tx<'_, '_>,
    request: &v1::WithdrawPledgeRequest,
) -> Result<v1::WithdrawPledgeResponse> {
    tx.actor.user()?;
    let pledge = own_pledge(tx, &request.pledge_id)?.ok_or_else(|| because::no_open_pledge(&request.pledge_id))?;
    delete_pledge(tx, &pledge.pledge_id)?;
    if let Some(session) = tx.store.get(tables::Uploads, &pledge.upload_id)? {
        uploads::drop_session(tx, &session)?;
    }
    Ok(v1::WithdrawPledgeResponse {})
}

/// Deletes a pledge that has been submitted or withdrawn, or has expired. The caller must clean up the pledge's upload
/// session.
pub(crate) fn delete_pledge(tx: &mut Tx<'_, '_>, pledge_id: &str) -> StoreResult<()> {
    let Some(key) = tx.store.get_raw(tables::PledgesById, pledge_id)? else {
        return Ok(());
    };
    if let Some(pledge) = tx.store.get(tables::Pledges, tables::Pledges.parts(&key))? {
        let audience = Audience::UserAndStaff(submission::user_of(pledge.submitter.as_ref()).into());
        tx.event(EventKind::Pledge, pledge.course_id(), &pledge.assignment_id, audience);
    }
    tx.delete_row(tables::Pledges, key);
    tx.delete(tables::PledgesById, pledge_id);
    Ok(())
}

/// Turns the work's upload session, if any, into stored files and returns their ids.
pub(crate) fn store_files(
    tx: &mut Tx<'_, '_>,
    work: &Work,
    file_use: FileUse,
    used_by_id: &str,
) -> Result<Vec<String>> {
    let Some(session) = &work.session else { return Ok(Vec::new()) };
    let files = stored_files::finish_upload(tx, session, file_use, used_by_id)?;
    Ok(files.into_iter().map(|file| file.file_id).collect())
}

fn load_target(tx: &mut Tx<'_, '_>, course: &str, assignment: &str) -> Result<SubmissionTarget> {
    let access = tx.request_course(course)?;
    access.require_student()?;
    access.require_open()?;

    let assignment = assignment::open_shared(&*tx.store, &access, assignment)?;
    let dates = dates::effective(&*tx.store, &access.course, &assignment, tx.actor.user_id())?;
    Ok(SubmissionTarget { access, assignment, dates })
}

fn require_unlocked(target: &SubmissionTarget, at_ms: i64) -> Result<()> {
    if target.dates.shows_content(at_ms) {
        return Ok(());
    }
    if target.dates.is_unlocked(at_ms) {
        return refuse(because::timed_not_started(&target.assignment.slug));
    }
    let unlock = target.dates.unlock_at_ms.unwrap_or_default();
    let (slug, when) = (&target.assignment.slug, dates::rfc3339(unlock));
    Err(because::not_open_yet(&slug, &when).with("unlock_at_ms", unlock).into())
}

/// Returns true if work submitted at `at_ms` becomes a late-work request. This happens if the assignment has closed, or
/// if the student's allowance (e.g. late days) doesn't cover the lateness. A resubmission has its own conditions.
fn needs_consent(tx: &Tx<'_, '_>, target: &SubmissionTarget, at_ms: i64) -> Result<bool> {
    let SubmissionTarget { access, assignment, dates } = target;
    let user_id = tx.actor.user_id();
    if let Some(window) = Window::begun_by(&*tx.store, &access.course, assignment, user_id, at_ms)? {
        return Ok(window.obstacle(&*tx.store, assignment, at_ms)?.is_some());
    }

    Ok(dates.is_past_lock(at_ms)
        || late_cost::unpaid_allowance(&tx.view(), &access.course, assignment, user_id, dates, at_ms)?.is_some())
}

fn require_attempts_left(tx: &Tx<'_, '_>, target: &SubmissionTarget, at_ms: i64) -> Result<()> {
    late_terms::require_retake_paid(&*tx.store, &target.assignment, tx.actor.user_id())?;
    let mut allowed = target.dates.allowed_attempts(target.settings());
    if allowed == 0 {
        return Ok(());
    }

    let window = Window::begun_by(&*tx.store, &target.access.course, &target.assignment, tx.actor.user_id(), at_ms)?;
    if let Some(window) = window {
        allowed = window.allowed_attempts(&*tx.store, allowed, at_ms)?;
    }

    // Attempts by teammates count too.
    let used = team::attempts_used(&*tx.store, target.assignment.id(), tx.actor.user_id())?;
    if used < allowed {
        return Ok(());
    }
    let slug = &target.assignment.slug;
    Err(because::no_attempts_left(&used, &allowed, &slug).with("used", used).with("allowed", allowed).into())
}

fn require_files(target: &SubmissionTarget, is_directory: bool) -> Result<()> {
    if is_directory && takes_folders(target.settings()) {
        return Ok(());
    }
    require_type(target, if is_directory { SubmissionType::Directory } else { SubmissionType::Files })
}

fn require_type(target: &SubmissionTarget, kind: SubmissionType) -> Result<()> {
    if accepts_type(target.settings(), kind) {
        return Ok(());
    }
    let name = |kind: SubmissionType| match kind {
        SubmissionType::Text => names::work_text(),
        SubmissionType::Files => names::work_files(),
        SubmissionType::Directory => names::work_directory(),
        SubmissionType::OnPaper => names::work_on_paper(),
        SubmissionType::Quiz => names::work_quiz(),
        SubmissionType::None | SubmissionType::Unspecified => names::work_nothing(),
    };
    let accepted = target.settings().submission_types().map(name).reduce(|first, last| names::or(&first, &last));
    refuse(because::wrong_submission_type(&target.assignment.slug, &name(kind), &accepted.unwrap_or_default()))
}

fn check_files(target: &SubmissionTarget, files: &[FileDeclaration]) -> Result<()> {
    let limit = max_file_bytes(target.settings());
    let allowed = &target.settings().allowed_extensions;
    for file in files {
        let name = file.name.to_lowercase();
        let has_extension =
            |extension: &String| name.strip_suffix(&**extension).is_some_and(|stem| stem.ends_with('.'));
        if !allowed.is_empty() && !allowed.iter().any(has_extension) {
            return Err(because::wrong_extension(&file.name, &target.assignment.slug, &allowed.join(", "))
                .with("name", &file.name)
                .with("allowed", allowed.join(","))
                .into());
        }
        if file.size > limit {
            return Err(uploads::too_large(&file.name, file.size, limit));
        }
    }
    Ok(())
}

/// Validates the submitted work, and returns it with its pledge, if any. Doesn't check the assignment's dates or
/// attempt limit.
fn check_work(
    tx: &Tx<'_, '_>,
    target: &SubmissionTarget,
    request: &v1::SubmitRequest,
) -> Result<(Work, Option<PledgeRecord>)> {
    if request.text.is_empty() && request.pledge_id.is_empty() {
        return refuse(because::nothing_to_submit());
    }
    check_texts(target, &request.text, &request.comment)?;
    let mut work = Work {
        text: request.text.clone(),
        session: None,
        directory: false,
        comment: request.comment.clone(),
        at_ms: tx.now_ms(),
    };
    if request.pledge_id.is_empty() {
        return Ok((work, None));
    }
    let pledge = own_pledge(tx, &request.pledge_id)?;
    // Expired pledges are deleted in the background. The student gets the same error whether or not the pledge has been
    // deleted yet.
    let Some(pledge) = pledge.filter(|pledge| pledge.assignment_id == target.assignment.assignment_id) else {
        return refuse(because::submission_expired());
    };
    require_pledged("text", &request.text, &pledge.text_digest)?;
    require_pledged("comment", &request.comment, &pledge.comment_digest)?;
    work.session = Some(uploads::own_session(tx, &pledge.upload_id)?);
    work.directory = pledge.directory;
    work.at_ms = pledge.pledged_at_ms;
    Ok((work, Some(pledge)))
}

fn check_texts(target: &SubmissionTarget, text: &str, comment: &str) -> Result<()> {
    if !text.is_empty() {
        require_type(target, SubmissionType::Text)?;
        validate::body(&names::the_text(), text, max_text_bytes(target.settings()))?;
    }
    validate::body(&names::the_comment(), comment, limits::BODY_BYTES)?;
    Ok(())
}

/// Refuses a non-empty text that doesn't match the pledged digest. The pledge's time becomes the submission time, so
/// the text must not change after the pledge.
fn require_pledged(field: &str, text: &str, pledged_digest: &[u8]) -> Result<()> {
    if text.is_empty() || blake3::hash(text.as_bytes()).as_bytes() == pledged_digest {
        return Ok(());
    }
    refuse(because::other_words_than_announced(&field))
}

fn own_pledge(tx: &Tx<'_, '_>, pledge_id: &str) -> StoreResult<Option<PledgeRecord>> {
    let Some(key) = tx.store.get_raw(tables::PledgesById, pledge_id)? else {
        return Ok(None);
    };
    let pledge = tx.store.get(tables::Pledges, tables::Pledges.parts(&key))?;
    Ok(pledge.filter(|pledge| submission::user_of(pledge.submitter.as_ref()) == tx.actor.user_id()))
}

#[cfg(test)]
mod tests;
