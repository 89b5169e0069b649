//! Tracks storage usage and enforces quotas, per student and per course.
//!
//! Usage consists of:
//!
//! - Stored files.
//! - Files declared by open upload sessions. These count in advance, so that an upload can't run out of quota halfway.
//! - Text: submissions, late-work requests, their comments, draft revisions, messages, announcements and feedback.
//!
//! Uploads and text from staff count only towards the course's quota. Descriptions and syllabuses don't count, because
//! the limit on the number of assignments already bounds their total size.
//!
//! The files of a run of public tests don't count either. Such runs have their own limits.
//!
//! Posts are also limited per hour, so that a faulty program can't flood a course's threads.

use lectern_proto::internal::v1::{CourseRecord, FileRecord, FileUse, UploadPurpose, UploadRecord, UsageRecord};

use crate::access::prelude::*;

/// Reserves quota for a new upload session.
///
/// Refuses if the user has too many open sessions, or if the student's or the course's quota would be exceeded.
pub(crate) fn open_session(tx: &mut Tx<'_, '_>, course: &CourseRecord, session: &UploadRecord) -> Result<()> {
    if session.purpose() == UploadPurpose::PublicRun {
        return Ok(());
    }
    let bytes = declared_bytes(session);
    let mut user_usage = read(tx.store, course.id(), session.user_id())?;
    let mut course_usage = read(tx.store, course.id(), UserId::NONE)?;
    if user_usage.open_uploads as usize >= limits::OPEN_UPLOADS {
        let limit = limits::OPEN_UPLOADS;
        return refuse(because::too_many_uploads(&limit, &course.slug));
    }
    if session.purpose() == UploadPurpose::Submission {
        user_usage.bytes = charge("student", user_usage.bytes, bytes, course.student_quota_bytes)?;
    }
    course_usage.bytes = charge("course", course_usage.bytes, bytes, course.course_quota_bytes)?;
    user_usage.open_uploads += 1;
    course_usage.open_uploads += 1;
    tx.put(tables::Usage, (course.id(), session.user_id()), &user_usage);
    tx.put(tables::Usage, (course.id(), UserId::NONE), &course_usage);
    Ok(())
}

/// Reserves quota for one more file in a student's open session. Returns false, and reserves nothing, unless `spare`
/// bytes of both quotas would remain.
pub(crate) fn try_reserve(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    student: &UserId,
    bytes: u64,
    spare: u64,
) -> StoreResult<bool> {
    for (user_id, quota) in [(student, course.student_quota_bytes), (UserId::NONE, course.course_quota_bytes)] {
        if read(tx.store, course.id(), user_id)?.bytes.saturating_add(bytes + spare) > quota {
            return Ok(false);
        }
    }
    for user_id in [student, UserId::NONE] {
        change(tx, course.id(), user_id, |usage| usage.bytes += bytes)?;
    }
    Ok(true)
}

/// Records the end of an upload session. Frees its reserved bytes unless they were stored as files.
pub(crate) fn close_session(tx: &mut Tx<'_, '_>, session: &UploadRecord, files_stored: bool) -> StoreResult<()> {
    if session.purpose() == UploadPurpose::PublicRun {
        return Ok(());
    }
    let bytes = if files_stored { 0 } else { declared_bytes(session) };
    let user_bytes = if session.purpose() == UploadPurpose::Submission { bytes } else { 0 };
    for (user_id, freed) in [(session.user_id(), user_bytes), (UserId::NONE, bytes)] {
        change(tx, session.course_id(), user_id, |usage| {
            usage.open_uploads = usage.open_uploads.saturating_sub(1);
            usage.bytes = usage.bytes.saturating_sub(freed);
        })?;
    }
    Ok(())
}

/// Charges text to the student's and the course's quota, refusing if either would be exceeded.
///
/// `student` is `None` for text written by staff.
pub(crate) fn charge_text(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    student: Option<&UserId>,
    bytes: usize,
) -> Result<()> {
    let bytes = bytes as u64;
    let course_id = course.id();
    if let Some(user_id) = student {
        let mut user_usage = read(tx.store, course_id, user_id)?;
        user_usage.bytes = charge("student", user_usage.bytes, bytes, course.student_quota_bytes)?;
        tx.put(tables::Usage, (course_id, user_id), &user_usage);
    }
    let mut course_usage = read(tx.store, course_id, UserId::NONE)?;
    course_usage.bytes = charge("course", course_usage.bytes, bytes, course.course_quota_bytes)?;
    tx.put(tables::Usage, (course_id, UserId::NONE), &course_usage);
    Ok(())
}

/// A kind of text that a student posts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Post {
    /// A new thread. Its first message is counted separately.
    Thread,
    /// A message in a thread.
    Message,
}

/// Counts a student's post, refusing it if they have reached the hourly limit.
///
/// Each counting period lasts an hour. A new period starts with the first post after the previous period has ended.
pub(crate) fn count_post(tx: &mut Tx<'_, '_>, course: &CourseRecord, student: &UserId, post: Post) -> Result<()> {
    const HOUR_MS: i64 = 60 * 60 * 1000;
    let mut user_usage = read(tx.store, course.id(), student)?;
    if tx.now_ms() - user_usage.posting_since_ms >= HOUR_MS {
        (user_usage.posting_since_ms, user_usage.threads_posted, user_usage.messages_posted) = (tx.now_ms(), 0, 0);
    }
    let (posted, limit) = match post {
        Post::Thread => (&mut user_usage.threads_posted, limits::THREADS_PER_HOUR),
        Post::Message => (&mut user_usage.messages_posted, limits::MESSAGES_PER_HOUR),
    };
    if *posted >= limit {
        let until_ms = user_usage.posting_since_ms + HOUR_MS;
        let minutes = (until_ms - tx.now_ms() + 59_999) / 60_000;
        let refusal = match post {
            Post::Thread => because::too_many_threads(&limit, &course.slug, &minutes),
            Post::Message => because::too_many_messages(&limit, &course.slug, &minutes),
        };
        return Err(refusal.with("limit", limit).with("until_ms", until_ms).into());
    }
    *posted += 1;
    tx.put(tables::Usage, (course.id(), student), &user_usage);
    Ok(())
}

/// Adds text to the usage without checking quotas, so that a full quota never blocks grading.
pub(crate) fn add_text(
    tx: &mut Tx<'_, '_>,
    course_id: &CourseId,
    student: Option<&UserId>,
    bytes: usize,
) -> StoreResult<()> {
    for user_id in student.into_iter().chain([UserId::NONE]) {
        change(tx, course_id, user_id, |usage| usage.bytes = usage.bytes.saturating_add(bytes as u64))?;
    }
    Ok(())
}

/// Subtracts deleted text from the usage.
pub(crate) fn free_text(
    tx: &mut Tx<'_, '_>,
    course_id: &CourseId,
    student: Option<&UserId>,
    bytes: usize,
) -> StoreResult<()> {
    for user_id in student.into_iter().chain([UserId::NONE]) {
        change(tx, course_id, user_id, |usage| usage.bytes = usage.bytes.saturating_sub(bytes as u64))?;
    }
    Ok(())
}

/// Adds a file to its owner's usage. The course's usage already includes the file.
pub(crate) fn add_owned_file(tx: &mut Tx<'_, '_>, file: &FileRecord) -> StoreResult<()> {
    change(tx, file.course_id(), file.owner_user_id(), |usage| usage.bytes = usage.bytes.saturating_add(file.size))
}

/// Subtracts a deleted file from the usage.
pub(crate) fn delete_file(tx: &mut Tx<'_, '_>, file: &FileRecord) -> StoreResult<()> {
    if file.r#use() == FileUse::PublicRun {
        return Ok(());
    }
    let free = |usage: &mut UsageRecord| usage.bytes = usage.bytes.saturating_sub(file.size);
    if matches!(file.r#use(), FileUse::Submission | FileUse::ExtensionRequest) {
        change(tx, file.course_id(), file.owner_user_id(), free)?;
    }
    change(tx, file.course_id(), UserId::NONE, free)
}

pub(crate) fn course_bytes(store: &dyn Store, course_id: &CourseId) -> StoreResult<u64> {
    Ok(read(store, course_id, UserId::NONE)?.bytes)
}

pub(crate) fn student_bytes(store: &dyn Store, course_id: &CourseId, user_id: &UserId) -> StoreResult<u64> {
    Ok(read(store, course_id, user_id)?.bytes)
}

fn read(store: &dyn Store, course_id: &CourseId, user_id: &UserId) -> StoreResult<UsageRecord> {
    Ok(store.get(tables::Usage, (course_id, user_id))?.unwrap_or_default())
}

fn change(
    tx: &mut Tx<'_, '_>,
    course_id: &CourseId,
    user_id: &UserId,
    update: impl FnOnce(&mut UsageRecord),
) -> StoreResult<()> {
    let mut usage = read(tx.store, course_id, user_id)?;
    update(&mut usage);
    tx.put(tables::Usage, (course_id, user_id), &usage);
    Ok(())
}

/// Returns the total declared size of a session's files, including chunks that have not arrived yet.
pub(crate) fn declared_bytes(session: &UploadRecord) -> u64 {
    session.files.iter().map(|file| file.size).sum()
}

fn charge(quota_owner: &str, used: u64, bytes: u64, quota: u64) -> Result<u64> {
    let total = used.saturating_add(bytes);
    if total <= quota {
        return Ok(total);
    }
    let make_refusal = if quota_owner == "student" { because::your_storage_full } else { because::course_storage_full };
    Err(make_refusal(&used, &quota, &bytes)
        .with("whose", quota_owner)
        .with("used", used)
        .with("quota", quota)
        .with("wanted", bytes)
        .into())
}

#[cfg(test)]
mod tests;
