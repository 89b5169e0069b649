//! Handing in: pledges and submissions.
//!
//! * A *pledge* stamps the digests of the files before their bytes arrive, and opens the upload session for them. Bytes
//!   that arrive within the window become a submission judged by the pledge's time: a slow train makes nobody late. While
//!   they go on arriving, the window stays open (`uploads.rs`).
//! * A *submission* exists only once every byte of it is stored: its files are made in the same command.
//! * What is offered after the lock date is kept as an extension request (`extensions.rs`), never thrown away.
//! * Each submission is a new attempt; none replaces another. Which one counts is decided in `rules/what_counts.rs`.
//!
//! `attempts.rs` reads what is written here.

use lectern_proto::internal::v1::{AssignmentRecord, FileUse, PledgeRecord, SubmissionRecord, UploadPurpose};
use lectern_proto::v1::{self, AssignmentSettings, EventKind, FileDeclaration, SubmissionType};

use crate::access::actor::{CourseAccess, Role};
use crate::access::context::{Audience, Tx};
use crate::records::assignment_settings::{max_file_bytes, max_text_bytes, takes};
use crate::records::dates::{self, EffectiveDates};
use crate::records::{assignment, attempt_lock, submission, team};
use crate::requests::extensions;
use crate::requests::uploads::{self, Opening};
use crate::rules::new_attempt::Work;
use crate::rules::{stored_files, team_work, usage};
use crate::store::keys::{key1, key3};
use crate::store::refusal::{Result, refuse};
use crate::store::tables::{self, Table};
use crate::store::words::{because, names};
use crate::store::{Store, StoreExt, StoreResult, limits, validate};

/// An assignment a student may hand something in for.
struct Open {
    access: CourseAccess,
    assignment: AssignmentRecord,
    settings: AssignmentSettings,
    dates: EffectiveDates,
}

/// Stamps the digests of the files and opens their upload.
pub(crate) fn pledge(tx: &mut Tx<'_, '_>, request: &v1::PledgeRequest) -> Result<v1::PledgeResponse> {
    let open = open(tx, &request.course, &request.assignment)?;
    let now_ms = tx.now_ms();
    require_unlocked(&open, now_ms)?;
    require_attempts_left(tx, &open)?;
    let kind = if request.directory { SubmissionType::Directory } else { SubmissionType::Files };
    require_type(&open, kind)?;
    check_files(&open, &request.files)?;
    for (field, digest) in [("text_digest", &request.text_digest), ("comment_digest", &request.comment_digest)] {
        if !matches!(digest.len(), 0 | blake3::OUT_LEN) {
            return refuse(because::bad_text_digest(&field));
        }
    }
    let user_id = tx.actor.user_id().to_owned();
    let pledge_id = tx.ids.next_id();
    let session = uploads::open_session(
        tx,
        &Opening {
            course: &open.access.course,
            purpose: UploadPurpose::Submission,
            assignment_id: &open.assignment.assignment_id,
            pledge_id: &pledge_id,
            directory: request.directory,
            files: &request.files,
        },
    )?;
    let pledge = PledgeRecord {
        course_id: open.assignment.course_id.clone(),
        assignment_id: open.assignment.assignment_id.clone(),
        submitter: Some(submission::by_user(&user_id)),
        pledged_at_ms: now_ms,
        expires_at_ms: session.expires_at_ms,
        upload_id: session.upload_id.clone(),
        directory: request.directory,
        after_lock: open.dates.is_past_lock(now_ms),
        text_digest: request.text_digest.clone(),
        comment_digest: request.comment_digest.clone(),
        unconfirmed_at_ms: tx.context.unconfirmed_at_ms,
        pledge_id,
    };
    let key = key3(&pledge.assignment_id, &user_id, &pledge.pledge_id);
    tx.put_raw(tables::PledgesById, key1(&pledge.pledge_id), key.clone());
    tx.put(tables::Pledges, key, &pledge);
    tx.event(EventKind::Pledge, &pledge.course_id, &pledge.assignment_id, Audience::UserAndStaff(user_id));
    Ok(v1::PledgeResponse { pledge: Some(submission::pledge_to_proto(&*tx.store, &pledge)?) })
}

/// Hands in a text, a pledge whose chunks have arrived, or both.
pub(crate) fn submit(tx: &mut Tx<'_, '_>, request: &v1::SubmitRequest) -> Result<v1::SubmitResponse> {
    let open = open(tx, &request.course, &request.assignment)?;
    let (work, pledge) = check_work(tx, &open, request)?;
    require_unlocked(&open, work.at_ms)?;
    require_attempts_left(tx, &open)?;
    if let Some(pledge) = &pledge {
        forget_pledge(tx, &pledge.pledge_id)?;
    }
    let user_id = tx.actor.user_id().to_owned();
    usage::charge_text(tx, &open.access.course, Some(&user_id), work.text.len() + work.comment.len())?;
    if open.dates.is_past_lock(work.at_ms) {
        let kept = extensions::keep(tx, &open.assignment, work)?;
        let extension_request = Some(extensions::to_proto(&tx.view(), &open.access, kept)?);
        return Ok(v1::SubmitResponse { extension_request, ..v1::SubmitResponse::default() });
    }
    let file_ids = finish(tx, &work, FileUse::Submission, &open.assignment.assignment_id)?;
    let submission = SubmissionRecord {
        submission_id: tx.ids.next_id(),
        course_id: open.assignment.course_id.clone(),
        assignment_id: open.assignment.assignment_id.clone(),
        submitter: Some(submission::by_user(&user_id)),
        submitted_at_ms: work.at_ms,
        stamped_at_ms: tx.now_ms(),
        due_at_ms: open.dates.due_at_ms,
        late: open.dates.is_late(work.at_ms),
        text_digest: submission::text_digest(&work.text),
        text: work.text,
        file_ids,
        directory: work.directory,
        comment: work.comment,
        idempotency_key: tx.idempotency_key.clone(),
        unconfirmed_at_ms: pledge.and_then(|pledge| pledge.unconfirmed_at_ms),
        ..SubmissionRecord::default()
    };
    let (submission, counted) = team_work::hand_in(tx, &open.assignment, submission)?;
    let counted =
        attempt_lock::mark(&*tx.store, &open.access.course, &open.assignment, &user_id, tx.now_ms(), counted)?;
    let submission = Some(submission::to_proto(&tx.view(), &open.access, &open.assignment, submission)?);
    Ok(v1::SubmitResponse { submission, extension_request: None, counted: Some(counted) })
}

/// Gives up a pledge that was not finished.
pub(crate) fn withdraw_pledge(
    tx: &mut Tx<'_, '_>,
    request: &v1::WithdrawPledgeRequest,
) -> Result<v1::WithdrawPledgeResponse> {
    tx.actor.user()?;
    let pledge = own_pledge(tx, &request.pledge_id)?.ok_or_else(|| {
        let id = &request.pledge_id;
        because::no_open_pledge(&id)
    })?;
    forget_pledge(tx, &pledge.pledge_id)?;
    if let Some(session) = tx.store.record(tables::Uploads, &key1(&pledge.upload_id))? {
        uploads::drop_session(tx, &session)?;
    }
    Ok(v1::WithdrawPledgeResponse {})
}

/// Removes a pledge that was handed in, given up or has expired; its upload session is the caller's business.
pub(crate) fn forget_pledge(tx: &mut Tx<'_, '_>, pledge_id: &str) -> StoreResult<()> {
    let by_id = key1(pledge_id);
    let Some(key) = tx.store.get(Table::PledgesById, &by_id)? else {
        return Ok(());
    };
    if let Some(pledge) = tx.store.record(tables::Pledges, &key)? {
        let audience = Audience::UserAndStaff(submission::user_of(pledge.submitter.as_ref()).into());
        tx.event(EventKind::Pledge, &pledge.course_id, &pledge.assignment_id, audience);
    }
    tx.delete(tables::Pledges, key);
    tx.delete(tables::PledgesById, by_id);
    Ok(())
}

/// Makes files of the work's upload; their ids.
pub(crate) fn finish(tx: &mut Tx<'_, '_>, work: &Work, file_use: FileUse, used_by_id: &str) -> Result<Vec<String>> {
    match &work.session {
        None => Ok(Vec::new()),
        Some(session) => {
            let files = stored_files::finish_upload(tx, session, file_use, used_by_id)?;
            Ok(files.into_iter().map(|file| file.file_id).collect())
        }
    }
}

fn open(tx: &Tx<'_, '_>, course: &str, assignment: &str) -> Result<Open> {
    let access = tx.course(course, Role::Student)?;
    let assignment = assignment::open(&*tx.store, &access, assignment)?;
    let dates = dates::effective(&*tx.store, &access.course, &assignment, tx.actor.user_id())?;
    let settings = assignment.settings.clone().unwrap_or_default();
    Ok(Open { access, assignment, settings, dates })
}

fn require_unlocked(open: &Open, at_ms: i64) -> Result<()> {
    if open.dates.is_unlocked(at_ms) {
        return Ok(());
    }
    let unlock = open.dates.unlock_at_ms.unwrap_or_default();
    let (slug, when) = (&open.assignment.slug, dates::rfc3339(unlock));
    Err(because::not_open_yet(&slug, &when).with("unlock_at_ms", unlock).into())
}

fn require_attempts_left(tx: &Tx<'_, '_>, open: &Open) -> Result<()> {
    let allowed = open.dates.allowed_attempts(&open.settings);
    if allowed == 0 {
        return Ok(());
    }
    // By the student, or anyone in their team.
    let used = team::used(&*tx.store, &open.assignment.assignment_id, tx.actor.user_id())?;
    if used < allowed {
        return Ok(());
    }
    let slug = &open.assignment.slug;
    Err(because::no_attempts_left(&used, &allowed, &slug).with("used", used).with("allowed", allowed).into())
}

fn require_type(open: &Open, kind: SubmissionType) -> Result<()> {
    if takes(&open.settings, kind) {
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
    let taken = open.settings.submission_types().map(name).reduce(|first, last| names::or(&first, &last));
    refuse(because::wrong_submission_type(&open.assignment.slug, &name(kind), &taken.unwrap_or_default()))
}

fn check_files(open: &Open, files: &[FileDeclaration]) -> Result<()> {
    let limit = max_file_bytes(&open.settings);
    let allowed = &open.settings.allowed_extensions;
    for file in files {
        let name = file.name.to_lowercase();
        let has = |extension: &String| name.strip_suffix(&**extension).is_some_and(|stem| stem.ends_with('.'));
        if !allowed.is_empty() && !allowed.iter().any(has) {
            return Err(because::wrong_extension(&file.name, &open.assignment.slug, &allowed.join(", "))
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

/// Checks everything about the work but the assignment's dates and attempts.
fn check_work(tx: &Tx<'_, '_>, open: &Open, request: &v1::SubmitRequest) -> Result<(Work, Option<PledgeRecord>)> {
    if request.text.is_empty() && request.pledge_id.is_empty() {
        return refuse(because::nothing_to_submit());
    }
    if !request.text.is_empty() {
        require_type(open, SubmissionType::Text)?;
        validate::body(&names::the_text(), &request.text, max_text_bytes(&open.settings))?;
    }
    validate::body(&names::the_comment(), &request.comment, limits::BODY_BYTES)?;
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
    // A pledge whose window has passed is collected some time later; both look the same to the student.
    let Some(pledge) = pledge.filter(|pledge| pledge.assignment_id == open.assignment.assignment_id) else {
        return refuse(because::submission_expired());
    };
    require_pledged("text", &request.text, &pledge.text_digest)?;
    require_pledged("comment", &request.comment, &pledge.comment_digest)?;
    work.session = Some(uploads::own_session(tx, &pledge.upload_id)?);
    work.directory = pledge.directory;
    work.at_ms = pledge.pledged_at_ms;
    Ok((work, Some(pledge)))
}

/// Refuses words that were written after the upload was declared, since that time judges the submission.
fn require_pledged(what: &str, words: &str, pledged: &[u8]) -> Result<()> {
    if words.is_empty() || blake3::hash(words.as_bytes()).as_bytes() == pledged {
        return Ok(());
    }
    refuse(because::other_words_than_announced(&what))
}

fn own_pledge(tx: &Tx<'_, '_>, pledge_id: &str) -> StoreResult<Option<PledgeRecord>> {
    let Some(key) = tx.store.get(Table::PledgesById, &key1(pledge_id))? else {
        return Ok(None);
    };
    let pledge = tx.store.record(tables::Pledges, &key)?;
    Ok(pledge.filter(|pledge| submission::user_of(pledge.submitter.as_ref()) == tx.actor.user_id()))
}

#[cfg(test)]
#[path = "submissions_tests.rs"]
mod tests;
