//! Deleting one row with all that belongs to it: files, index entries, and what it counts in the used storage.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{
    CountedRecord, DraftRevisionRecord, ExtensionRequestRecord, GradeRecord, LineCommentRecord, MarkingRecord,
    QuizAttemptRecord, ScheduleRecord, ScheduledDeletion, SubmissionRecord, TeamSetRecord, UploadRecord,
    schedule_record::What,
};

use crate::access::context::Tx;
use crate::records::{submission, team};
use crate::rules::checks::removal;
use crate::rules::deletion::{is_complete, talk};
use crate::rules::rubrics::score;
use crate::rules::{counts, schedule, stored_files, usage};
use crate::store::keys::{ID_BYTES, NO_ID, key1, key2, key3};
use crate::store::refusal::Result;
use crate::store::tables::{self, Table};
use crate::store::{Order, StoreExt, StoreResult, decode, limits};

/// The place of the student in the key of an access: after the course, the day and the reader.
const STUDENT_OF_ACCESS: usize = 2 * ID_BYTES + size_of::<i64>();
/// The length of an attempt's key: assignment, student and number.
const ATTEMPT_KEY_BYTES: usize = 2 * ID_BYTES + size_of::<u32>();

/// Returns whether rows of this table are deleted, of those that begin with a course.
pub(super) fn is_deleted_of_course(at: &ScheduledDeletion, table: Table) -> bool {
    match table {
        Table::GradebookRows | Table::FinalGrades | Table::BulkChanges => at.with_grades,
        // How a course as a whole does, and what is counted for it.
        Table::Topics | Table::Enrollments | Table::Usage => at.user_id.is_empty(),
        _ => true,
    }
}

/// Returns whether keys of this table, which begin with a course, go on with a person.
pub(super) fn is_by_person(table: Table) -> bool {
    matches!(table, Table::Learners | Table::Skills | Table::Practice)
}

/// Deletes a row, unless it is about somebody else; returns the work.
pub(super) fn delete(
    tx: &mut Tx<'_, '_>,
    at: &mut ScheduledDeletion,
    table: Table,
    key: &[u8],
    value: &[u8],
) -> Result<usize> {
    if is_complete(tx) && is_team_work(tx, at, table, key, value)? {
        return Ok(0);
    }
    let work = match table {
        Table::CheckedAttempts => {
            removal::leave(tx, key, &decode(table, value)?)?;
            1
        }
        Table::Submissions => {
            let record: SubmissionRecord = decode(table, value)?;
            if !at.user_id.is_empty() && record.member_user_ids.len() > 1 {
                // It is the work of the others, too: their records may have its words and files from here.
                return Ok(0);
            }
            // In a team, one member's record has the words.
            at.submissions += u32::from(record.words_of_user_id.is_empty());
            let bytes = record.text.len() + record.comment.len();
            usage::free_text(tx, &at.course_id, Some(submission::user_of(record.submitter.as_ref())), bytes)?;
            files(tx, &record.file_ids)?
        }
        Table::NeedsGrading => {
            let assignment = tx.store.record(tables::Assignments, &key2(&at.course_id, &at.assignment_id))?;
            counts::set_needs_grading(tx, &assignment.unwrap_or_default(), &id_in(key, ID_BYTES), false)?;
            return Ok(1);
        }
        Table::DraftRevisions => {
            let record: DraftRevisionRecord = decode(table, value)?;
            let owner = id_in(key, ID_BYTES);
            let writer = if record.writer_user_id.is_empty() { &owner } else { &record.writer_user_id };
            usage::free_text(tx, &at.course_id, Some(writer), record.text.len())?;
            0
        }
        Table::OpenQuizAttempts => {
            tx.delete(tables::RunningExams, key2(&id_in(key, ID_BYTES), &at.assignment_id));
            0
        }
        Table::QuizAttempts => quiz_attempt(tx, &decode(table, value)?),
        Table::Markings => {
            let record: MarkingRecord = decode(table, value)?;
            usage::free_text(tx, &at.course_id, None, score::written_bytes(&record))?;
            0
        }
        Table::LineComments => {
            let record: LineCommentRecord = decode(table, value)?;
            usage::free_text(tx, &at.course_id, None, record.text.len())?;
            0
        }
        Table::Grades => return grade(tx, at, key, decode(table, value)?),
        Table::ExtensionRequests => return late_work(tx, at, key, &decode(table, value)?),
        Table::Threads => return talk::thread(tx, at, key, decode(table, value)?),
        Table::Accesses if !is_of(at, key, STUDENT_OF_ACCESS) => return Ok(0),
        Table::MaterialsOpened if !is_of(at, key, 2 * ID_BYTES) => return Ok(0),
        // With the grades before the change.
        Table::BulkChanges => delete_prefix(tx, Table::BulkGrades, &key[ID_BYTES..])?,
        Table::TeamSets => return Ok(teams(tx, key, decode(table, value)?)?),
        Table::Enrollments if at.with_grades && is_complete(tx) => {
            let user_id = id_in(key, ID_BYTES);
            return Ok(forget_marks(tx, &at.course_id, &user_id)? + announcement_reads(tx, &at.course_id, &user_id)?);
        }
        Table::Enrollments => return Ok(forget_marks(tx, &at.course_id, &id_in(key, ID_BYTES))?),
        Table::Usage if id_in(key, ID_BYTES) == NO_ID => return Ok(0),
        _ => 0,
    };
    tx.delete(table, key.to_vec());
    Ok(1 + work)
}

/// Returns true if a row of an erased person belongs to a team's attempt. Such rows stay, because teammates need them.
fn is_team_work(tx: &Tx<'_, '_>, at: &ScheduledDeletion, table: Table, key: &[u8], value: &[u8]) -> StoreResult<bool> {
    if at.user_id.is_empty() {
        return Ok(false);
    }
    let submission = match table {
        Table::CheckedAttempts | Table::Markings | Table::LineComments => {
            tx.store.record(tables::Submissions, key.get(..ATTEMPT_KEY_BYTES).unwrap_or(key))?
        }
        Table::Counted => {
            let counted: CountedRecord = decode(table, value)?;
            tx.store.record(tables::Submissions, &key2(key, counted.attempt))?
        }
        // The person's own attempts are gone by now.
        Table::NeedsGrading | Table::RegradesByStudent => {
            submission::latest(&*tx.store, &at.assignment_id, &at.user_id)?
        }
        _ => None,
    };
    Ok(submission.is_some_and(|submission| submission.member_user_ids.len() > 1))
}

/// Deletes the draft of the erased person's team if they are its only member. Returns the work.
pub(super) fn draft_of_solo_team(tx: &mut Tx<'_, '_>, at: &ScheduledDeletion) -> StoreResult<usize> {
    if at.user_id.is_empty() {
        return Ok(0);
    }
    let team = team::team_at(&*tx.store, &at.assignment_id, &at.user_id)?;
    let Some(team) = team.filter(|team| team.member_user_ids.len() == 1) else { return Ok(0) };
    let head = key2(&at.assignment_id, &team.team_id);
    let revisions = tx.store.records(tables::DraftRevisions, &head, None, Order::Ascending, usize::MAX)?;
    let work = revisions.len();
    for (key, revision) in revisions {
        usage::free_text(tx, &at.course_id, Some(&revision.writer_user_id), revision.text.len())?;
        tx.delete(tables::DraftRevisions, key);
    }
    tx.delete(tables::Drafts, head);
    Ok(work)
}

/// Expires the open uploads of the course or person now, so that their chunks go before the disk purge. Returns the work.
pub(super) fn expire_uploads(tx: &mut Tx<'_, '_>, at: &ScheduledDeletion) -> StoreResult<usize> {
    let uploads = tx.store.records(tables::Uploads, &[], None, Order::Ascending, usize::MAX)?;
    let work = uploads.len() / 10;
    for (key, upload) in uploads {
        if upload.course_id == at.course_id && (at.user_id.is_empty() || upload.user_id == at.user_id) {
            let what = Some(What::UploadId(upload.upload_id.clone()));
            schedule::at(tx, schedule::WHENEVER, &key, ScheduleRecord { what });
            tx.put(tables::Uploads, key, &UploadRecord { expires_at_ms: 0, ..upload });
        }
    }
    Ok(work)
}

/// Deletes the teams of a set. The set stays, because assignments refer to it.
fn teams(tx: &mut Tx<'_, '_>, key: &[u8], set: TeamSetRecord) -> StoreResult<usize> {
    let mut work = 1;
    for table in [Table::Teams, Table::TeamsByName, Table::TeamsByMember] {
        work += delete_prefix(tx, table, set.set_id.as_bytes())?;
    }
    tx.put(tables::TeamSets, key.to_vec(), &TeamSetRecord { teams: 0, ..set });
    Ok(work)
}

/// Deletes the marks for the course's announcements that a person has read.
fn announcement_reads(tx: &mut Tx<'_, '_>, course_id: &str, user_id: &str) -> StoreResult<usize> {
    let reads = tx.store.prefix(tables::AnnouncementReads, &key1(user_id), None, Order::Ascending, usize::MAX)?;
    let work = reads.len() / 10;
    for (key, _) in reads {
        if tx.store.contains(tables::Announcements, &key2(course_id, &key[ID_BYTES..]))? {
            tx.delete(tables::AnnouncementReads, key);
        }
    }
    Ok(work)
}

/// Deletes all rows under a prefix, and returns their number.
fn delete_prefix(tx: &mut Tx<'_, '_>, table: Table, prefix: &[u8]) -> StoreResult<usize> {
    let rows = tx.store.prefix(table, prefix, None, Order::Ascending, usize::MAX)?;
    let count = rows.len();
    for (key, _) in rows {
        tx.delete(table, key);
    }
    Ok(count)
}

/// Returns the id at a place of a key.
fn id_in(key: &[u8], from: usize) -> String {
    String::from_utf8_lossy(key.get(from..from + ID_BYTES).unwrap_or_default()).into_owned()
}

/// Returns whether the id at this place of a key is that of the person whose work is deleted.
fn is_of(at: &ScheduledDeletion, key: &[u8], from: usize) -> bool {
    at.user_id.is_empty() || id_in(key, from) == at.user_id
}

fn files(tx: &mut Tx<'_, '_>, file_ids: &[String]) -> StoreResult<usize> {
    let mut chunks = 0;
    for file_id in file_ids {
        chunks += 1 + stored_files::delete_file(tx, file_id)?;
    }
    Ok(chunks)
}

fn quiz_attempt(tx: &mut Tx<'_, '_>, record: &QuizAttemptRecord) -> usize {
    let QuizAttemptRecord { user_id, assignment_id, attempt, questions, .. } = record;
    tx.delete(tables::Lessons, key3(user_id, assignment_id, *attempt));
    for question in questions {
        tx.delete(tables::ItemsSeen, key2(user_id, &question.item_id));
    }
    questions.len()
}

/// Deletes a grade with its course, and otherwise what was written about the work.
fn grade(tx: &mut Tx<'_, '_>, at: &ScheduledDeletion, key: &[u8], record: GradeRecord) -> Result<usize> {
    let work = files(tx, &record.feedback_file_ids)?;
    usage::free_text(tx, &at.course_id, None, record.feedback.len())?;
    if at.with_grades {
        tx.delete(tables::Grades, key.to_vec());
    } else if !(record.feedback.is_empty() && record.feedback_file_ids.is_empty()) {
        let record = GradeRecord { feedback: String::new(), feedback_file_ids: Vec::new(), ..record };
        tx.put(tables::Grades, key.to_vec(), &record);
    }
    Ok(1 + work)
}

fn late_work(
    tx: &mut Tx<'_, '_>,
    at: &ScheduledDeletion,
    key: &[u8],
    record: &ExtensionRequestRecord,
) -> Result<usize> {
    let student = submission::user_of(record.submitter.as_ref());
    if !at.user_id.is_empty() && (student != at.user_id || record.member_user_ids.len() > 1) {
        return Ok(0);
    }
    let work = files(tx, &record.file_ids)?;
    usage::free_text(tx, &at.course_id, Some(student), record.text.len() + record.comment.len())?;
    tx.delete(tables::ExtensionRequestsByUser, key3(&at.course_id, student, &record.request_id));
    tx.delete(tables::PendingExtensionRequests, key.to_vec());
    tx.delete(tables::ExtensionRequests, key.to_vec());
    Ok(1 + work)
}

/// Forgets which items of a course somebody has seen, how far they have read in threads that are gone, and what else they were told
/// about the course's assignments.
fn forget_marks(tx: &mut Tx<'_, '_>, course_id: &str, user_id: &str) -> StoreResult<usize> {
    let seen = tx.store.prefix(tables::ItemsSeen, &key1(user_id), None, Order::Ascending, usize::MAX)?;
    let read = tx.store.prefix(tables::ThreadReads, &key1(user_id), None, Order::Ascending, usize::MAX)?;
    let mut items = BTreeSet::new();
    if !seen.is_empty() {
        let most = limits::ITEMS_PER_COURSE;
        let all = tx.store.records(tables::Items, &key1(course_id), None, Order::Ascending, most)?;
        items.extend(all.into_iter().map(|(_, item)| item.item_id));
    }
    let work = 1 + (seen.len() + read.len() + items.len()) / 10;
    for (key, _) in seen {
        if items.contains(&id_in(&key, ID_BYTES)) {
            tx.delete(tables::ItemsSeen, key);
        }
    }
    for (key, _) in read {
        if tx.store.prefix(tables::ThreadMessages, &key[ID_BYTES..], None, Order::Ascending, 1)?.is_empty() {
            tx.delete(tables::ThreadReads, key);
        }
    }
    for table in [Table::NotificationReads, Table::MailSent] {
        for (key, _) in tx.store.prefix(table, &key1(user_id), None, Order::Ascending, usize::MAX)? {
            // After a word for the kind, they end with the id of what they are about.
            let about = &key[key.len().saturating_sub(ID_BYTES)..];
            let is_of_course = tx.store.contains(tables::Assignments, &key2(course_id, about))?;
            let is_of_thread = key[ID_BYTES..].starts_with(b"thread-");
            let is_gone = || tx.store.prefix(tables::ThreadMessages, about, None, Order::Ascending, 1);
            if is_of_course || (is_of_thread && is_gone()?.is_empty()) {
                tx.delete(table, key);
            }
        }
    }
    Ok(work)
}
