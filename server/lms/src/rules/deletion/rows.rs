//! Deletes a single row together with its files and index entries, and releases its share of the storage quota.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{
    CountedRecord, DraftRevisionRecord, ExtensionRequestRecord, GradeRecord, LineCommentRecord, MarkingRecord,
    QuizAttemptRecord, RunQuotaRecord, ScheduledDeletion, SubmissionRecord, TeamSetRecord, UploadRecord,
};

use crate::access::prelude::*;
use crate::records::{git_history, submission, team};
use crate::rules::checks::{public_runs, removal};
use crate::rules::deletion::threads;
use crate::rules::rubrics::score;
use crate::rules::{counts, schedule, stored_files, usage};
use crate::store::decode;
use crate::store::keys::{ID_BYTES, Parts as _};

/// The offset of the student id in a key of the `Accesses` table. The student id comes after the course, the day and
/// the reader.
const ACCESS_STUDENT_OFFSET: usize = 2 * ID_BYTES + size_of::<i64>();
/// The length of an attempt's key: assignment, student and number.
const ATTEMPT_KEY_BYTES: usize = 2 * ID_BYTES + size_of::<u32>();

/// Returns true if this deletion applies to `table`, which must be keyed by course.
pub(super) fn includes_course_table(cursor: &ScheduledDeletion, table: Table) -> bool {
    match table {
        Table::GradebookRows | Table::FinalGrades | Table::BulkChanges | Table::Curves | Table::TestAnswers => {
            cursor.with_grades
        }
        // Course-wide statistics and counters are only deleted when the work of the whole course is deleted.
        Table::Topics | Table::Enrollments | Table::Usage | Table::HelpQueues => cursor.user_id.is_empty(),
        _ => true,
    }
}

/// Returns true if the table's keys have a user id right after the course id.
pub(super) fn is_keyed_by_user(table: Table) -> bool {
    matches!(
        table,
        Table::Learners
            | Table::Skills
            | Table::Practice
            | Table::TopicPractice
            | Table::TimeRequests
            | Table::PendingTimeRequests
            | Table::RunQuotas
            | Table::StarterFetches
    )
}

/// Deletes a row, unless it belongs to another user. Returns the amount of work done.
pub(super) fn delete(
    tx: &mut Tx<'_, '_>,
    cursor: &mut ScheduledDeletion,
    table: Table,
    key: &[u8],
    value: &[u8],
) -> Result<usize> {
    if is_team_work(tx, cursor, table, key, value)? {
        return Ok(0);
    }
    let work = match table {
        Table::CheckedAttempts => {
            removal::detach(tx, key, &decode(table, value)?)?;
            1
        }
        Table::RunQuotas => public_runs::delete(tx, &decode::<RunQuotaRecord>(table, value)?.run_id).map(|()| 1)?,
        Table::Submissions => {
            let record: SubmissionRecord = decode(table, value)?;
            if !cursor.user_id.is_empty() && record.member_user_ids.len() > 1 {
                // Keep team submissions. The other members' records may refer to this record's text and files.
                return remove_reasons(tx, &record);
            }
            // Count a team submission once, on the member's record that holds the text.
            cursor.submissions += u32::from(record.words_of_user_id.is_empty());
            let bytes = record.text.len() + record.comment.len();
            usage::free_text(tx, cursor.course_id(), Some(submission::user_of(record.submitter.as_ref())), bytes)?;
            delete_files(tx, &record.file_ids)? + delete_files(tx, git_history::own_pack(record.git.as_ref()))?
        }
        Table::NeedsGrading => {
            let assignment = tx.store.get(tables::Assignments, (cursor.course_id(), cursor.assignment_id()))?;
            counts::set_needs_grading(tx, &assignment.unwrap_or_default(), user_at(key, ID_BYTES), false)?;
            return Ok(1);
        }
        Table::DraftRevisions => {
            let record: DraftRevisionRecord = decode(table, value)?;
            let owner = user_at(key, ID_BYTES);
            let writer = if record.writer_user_id.is_empty() { owner } else { record.writer_user_id() };
            usage::free_text(tx, cursor.course_id(), Some(writer), record.text.len())?;
            0
        }
        Table::OpenQuizAttempts => {
            tx.delete(tables::RunningExams, (user_at(key, ID_BYTES), cursor.assignment_id()));
            0
        }
        Table::QuizAttempts => delete_quiz_history(tx, &decode(table, value)?),
        Table::Markings => {
            let record: MarkingRecord = decode(table, value)?;
            usage::free_text(tx, cursor.course_id(), None, score::text_bytes(&record))?;
            0
        }
        Table::LineComments => {
            let record: LineCommentRecord = decode(table, value)?;
            usage::free_text(tx, cursor.course_id(), None, record.text.len())?;
            0
        }
        Table::Grades => return delete_grade_or_feedback(tx, cursor, key, decode(table, value)?),
        Table::ExtensionRequests => return delete_late_work_request(tx, cursor, key, &decode(table, value)?),
        Table::Threads => return threads::delete_thread(tx, cursor, key, decode(table, value)?),
        Table::Accesses if !matches_user(cursor, key, ACCESS_STUDENT_OFFSET) => return Ok(0),
        Table::MaterialsOpened if !matches_user(cursor, key, 2 * ID_BYTES) => return Ok(0),
        // Also delete the saved grades from before the bulk change.
        Table::BulkChanges => tx.delete_prefix(tables::BulkGrades, tables::BulkChanges.parts(key).1)?,
        Table::TeamSets => return Ok(teams(tx, key, decode(table, value)?)?),
        Table::Enrollments if cursor.with_grades => {
            let user_id = user_at(key, ID_BYTES);
            return Ok(delete_read_markers(tx, cursor.course_id(), user_id)?
                + announcement_reads(tx, cursor.course_id(), user_id)?);
        }
        Table::Enrollments => return Ok(delete_read_markers(tx, cursor.course_id(), user_at(key, ID_BYTES))?),
        Table::Usage if user_at(key, ID_BYTES) == UserId::NONE => return Ok(0),
        _ => 0,
    };
    tx.delete(table, key);
    Ok(1 + work)
}

/// Returns true if a row of an erased person belongs to a team's attempt. Such rows stay, because teammates need them.
fn is_team_work(tx: &Tx<'_, '_>, at: &ScheduledDeletion, table: Table, key: &[u8], value: &[u8]) -> StoreResult<bool> {
    if at.user_id.is_empty() {
        return Ok(false);
    }
    let submission = match table {
        Table::CheckedAttempts | Table::Markings | Table::LineComments => {
            tx.store.get(Table::Submissions, key.get(..ATTEMPT_KEY_BYTES).unwrap_or(key))?
        }
        Table::Counted => {
            let counted: CountedRecord = decode(table, value)?;
            let (assignment_id, user_id) = tables::Counted.parts(key);
            tx.store.get(tables::Submissions, (assignment_id, user_id, counted.attempt))?
        }
        // The person's individual attempts have already been deleted, so any remaining attempt is a team's.
        Table::NeedsGrading | Table::RegradesByStudent => {
            submission::latest(&*tx.store, at.assignment_id(), at.user_id())?
        }
        _ => None,
    };
    Ok(submission.is_some_and(|submission| submission.member_user_ids.len() > 1))
}

/// Deletes a team's draft if the erased person is the team's only member. Returns the amount of work done.
pub(super) fn draft_of_solo_team(tx: &mut Tx<'_, '_>, at: &ScheduledDeletion) -> StoreResult<usize> {
    if at.user_id.is_empty() {
        return Ok(0);
    }
    let team = team::team_for_assignment(&*tx.store, at.assignment_id(), at.user_id())?;
    let Some(team) = team.filter(|team| team.member_user_ids.len() == 1) else { return Ok(0) };
    let head = (at.assignment_id(), UserId::new(&team.team_id));
    let revisions = tx.store.records(tables::DraftRevisions, head, None, Order::Ascending, usize::MAX)?;
    let work = revisions.len();
    // A former member's revisions are not the erased person's work.
    if revisions.iter().any(|(_, revision)| revision.writer_user_id != at.user_id) {
        return Ok(work);
    }
    for (key, revision) in revisions {
        usage::free_text(tx, at.course_id(), Some(revision.writer_user_id()), revision.text.len())?;
        tx.delete_row(tables::DraftRevisions, key);
    }
    tx.delete(tables::Drafts, head);
    Ok(work)
}

/// Expires the course's or person's open uploads now, so that their chunks are deleted before the disk purge. Returns
/// the amount of work done.
pub(super) fn expire_uploads(tx: &mut Tx<'_, '_>, at: &ScheduledDeletion) -> StoreResult<usize> {
    let uploads = tx.store.records(tables::Uploads, (), None, Order::Ascending, usize::MAX)?;
    let work = uploads.len() / 10;
    for (key, upload) in uploads {
        if upload.course_id == at.course_id && (at.user_id.is_empty() || upload.user_id == at.user_id) {
            schedule::at(tx, schedule::LOW_PRIORITY, &key, What::UploadId(upload.upload_id.clone()));
            tx.put(tables::Uploads, tables::Uploads.parts(&key), &UploadRecord { expires_at_ms: 0, ..upload });
        }
    }
    Ok(work)
}

/// Deletes the teams of a set. The set stays, because assignments refer to it.
fn teams(tx: &mut Tx<'_, '_>, key: &[u8], set: TeamSetRecord) -> StoreResult<usize> {
    let mut work = 1;
    for table in [Table::Teams, Table::TeamsByName, Table::TeamsByMember] {
        work += tx.delete_prefix(table, &set.set_id)?;
    }
    tx.put(Table::TeamSets, key, &TeamSetRecord { teams: 0, ..set });
    Ok(work)
}

/// Deletes the records of which announcements a person has read in the course.
fn announcement_reads(tx: &mut Tx<'_, '_>, course_id: &CourseId, user_id: &UserId) -> StoreResult<usize> {
    let reads = tx.store.prefix(tables::AnnouncementReads, user_id, None, Order::Ascending, usize::MAX)?;
    let work = reads.len() / 10;
    for (key, _) in reads {
        if tx.store.contains(tables::Announcements, (course_id, tables::AnnouncementReads.parts(&key).1))? {
            tx.delete_row(tables::AnnouncementReads, key);
        }
    }
    Ok(work)
}

/// Returns the user id at byte `offset` of a key.
fn user_at(key: &[u8], offset: usize) -> &UserId {
    UserId::decode(key.get(offset..offset + ID_BYTES).unwrap_or_default())
}

/// Returns true if the user id at byte `offset` of a key is covered by this deletion.
fn matches_user(cursor: &ScheduledDeletion, key: &[u8], offset: usize) -> bool {
    cursor.user_id.is_empty() || user_at(key, offset) == cursor.user_id
}

fn delete_files(tx: &mut Tx<'_, '_>, file_ids: &[String]) -> StoreResult<usize> {
    let mut chunks = 0;
    for file_id in file_ids {
        chunks += 1 + stored_files::delete_file(tx, file_id)?;
    }
    Ok(chunks)
}

fn delete_quiz_history(tx: &mut Tx<'_, '_>, record: &QuizAttemptRecord) -> usize {
    tx.delete(tables::Lessons, (record.user_id(), record.assignment_id(), record.attempt));
    for question in &record.questions {
        tx.delete(tables::ItemsSeen, (record.user_id(), &question.item_id));
    }
    record.questions.len()
}

/// Deletes a grade's feedback. Also deletes the grade itself if the course is being deleted.
fn delete_grade_or_feedback(
    tx: &mut Tx<'_, '_>,
    cursor: &ScheduledDeletion,
    key: &[u8],
    record: GradeRecord,
) -> Result<usize> {
    let work = delete_files(tx, &record.feedback_file_ids)?;
    usage::free_text(tx, cursor.course_id(), None, record.feedback.len())?;
    if cursor.with_grades {
        tx.delete(Table::Grades, key);
    } else if !(record.feedback.is_empty() && record.feedback_file_ids.is_empty()) {
        let record = GradeRecord { feedback: String::new(), feedback_file_ids: Vec::new(), ..record };
        tx.put(Table::Grades, key, &record);
    }
    Ok(1 + work)
}

fn delete_late_work_request(
    tx: &mut Tx<'_, '_>,
    cursor: &ScheduledDeletion,
    key: &[u8],
    record: &ExtensionRequestRecord,
) -> Result<usize> {
    let student = submission::user_of(record.submitter.as_ref());
    if !cursor.user_id.is_empty() && (student != cursor.user_id || record.member_user_ids.len() > 1) {
        return Ok(0);
    }
    let work = delete_files(tx, &record.file_ids)? + delete_files(tx, git_history::own_pack(record.git.as_ref()))?;
    usage::free_text(tx, cursor.course_id(), Some(student), record.text.len() + record.comment.len())?;
    tx.delete(tables::ExtensionRequestsByUser, (cursor.course_id(), student, &record.request_id));
    tx.delete(Table::PendingExtensionRequests, key);
    tx.delete(Table::ExtensionRequests, key);
    Ok(1 + work)
}

/// Removes the reason why staff submitted for a student from every member's copy of the team's submission.
fn remove_reasons(tx: &mut Tx<'_, '_>, submission: &SubmissionRecord) -> Result<usize> {
    let mut removed = 0;
    for user_id in submission.member_user_ids().filter(|_| submission.words_of_user_id.is_empty()) {
        let key = (submission.assignment_id(), user_id, submission.attempt);
        if let Some(mut copy) = tx.store.get(tables::Submissions, key)?
            && team::remove_reason(&mut copy)
        {
            tx.put(tables::Submissions, key, &copy);
            removed += 1;
        }
    }
    Ok(removed)
}

/// Deletes a user's read markers for a course. The markers record which questions the user has seen and how far the
/// user read in deleted threads. They also record the notifications and emails that the user got about assignments or
/// deleted threads.
fn delete_read_markers(tx: &mut Tx<'_, '_>, course_id: &CourseId, user_id: &UserId) -> StoreResult<usize> {
    let seen = tx.store.prefix(tables::ItemsSeen, user_id, None, Order::Ascending, usize::MAX)?;
    let read = tx.store.prefix(tables::ThreadReads, user_id, None, Order::Ascending, usize::MAX)?;
    let mut items = BTreeSet::new();
    if !seen.is_empty() {
        let limit = limits::ITEMS_PER_COURSE;
        let all = tx.store.scan(tables::Items, course_id, limit)?;
        items.extend(all.into_iter().map(|item| item.item_id));
    }
    let work = 1 + (seen.len() + read.len() + items.len()) / 10;
    for (key, _) in seen {
        if items.contains(tables::ItemsSeen.parts(&key).1) {
            tx.delete_row(tables::ItemsSeen, key);
        }
    }
    for (key, _) in read {
        if !tx.store.contains_prefix(tables::ThreadMessages, tables::ThreadReads.parts(&key).1)? {
            tx.delete_row(tables::ThreadReads, key);
        }
    }
    for table in [Table::NotificationReads, Table::MailSent] {
        for key in tx.store.keys(table, user_id.as_bytes(), usize::MAX)? {
            // These keys end with a kind, such as `thread-`, followed by the id of the assignment or thread.
            let subject_id = &key[key.len().saturating_sub(ID_BYTES)..];
            let is_course_assignment = tx.store.contains(Table::Assignments, &(course_id, subject_id).encode())?;
            let is_thread = key[ID_BYTES..].starts_with(b"thread-");
            let first_message = || tx.store.prefix(Table::ThreadMessages, subject_id, None, Order::Ascending, 1);
            // Newer kinds of mail have the course's id before the subject's id.
            let names_course = key[ID_BYTES..].windows(ID_BYTES).any(|part| part == course_id.as_bytes());
            if is_course_assignment || names_course || (is_thread && first_message()?.is_empty()) {
                tx.delete_row(table, key);
            }
        }
    }
    Ok(work)
}
