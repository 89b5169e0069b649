//! Deletes the work of one student or of a whole course, table by table in bounded batches.
//!
//! Grades are kept, but their feedback is deleted. The grades themselves are only deleted when the course is deleted. A
//! team's submission belongs to all members, so it is kept when one member's work is deleted.
//!
//! `tests/leaks/personal_data.rs` lists what happens to each table.

pub(crate) mod answers;
pub(crate) mod cleanup;
mod rows;
mod threads;

use lectern_proto::internal::v1::ScheduledDeletion;
use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::v1::EventKind;

use crate::access::prelude::*;
use crate::rules::audit::Entry;
use crate::rules::{disk_purge, schedule};
use crate::store::keys::Parts as _;
use crate::store::phrases::audit_messages;

/// The number of rows and chunks after which one job stops deleting.
const BATCH: usize = 200;
/// The number of rows to read at a time. It is small because some rows hold long texts.
const ROWS_PER_READ: usize = 20;

/// Tables whose keys start with an assignment id and a student id.
const ASSIGNMENT_TABLES: &[Table] = &[
    // Delete checks first, so that no runner is given work that no longer exists.
    Table::CheckedAttempts,
    Table::Submissions,
    Table::Counted,
    Table::NeedsGrading,
    Table::Drafts,
    Table::DraftRevisions,
    Table::OpenQuizAttempts,
    Table::QuizAttempts,
    Table::Markings,
    Table::LineComments,
    Table::RegradesByStudent,
    Table::Grades,
];
/// Tables whose keys start with a course id.
const COURSE_TABLES: &[Table] = &[
    Table::ExtensionRequests,
    Table::Threads,
    Table::Accesses,
    Table::MaterialsOpened,
    Table::Learners,
    Table::Skills,
    Table::Practice,
    Table::Topics,
    Table::Enrollments,
    Table::GradebookRows,
    Table::FinalGrades,
    Table::BulkChanges,
    Table::Usage,
];
/// Additional tables whose keys start with an assignment id. Their rows are deleted when the course is deleted.
const MORE_OF_ASSIGNMENT: &[Table] = &[
    Table::Overrides,
    Table::RemovedGrades,
    Table::AnonymousNumbers,
    Table::AnonymousPeople,
    Table::GradersOf,
    Table::GradingHolds,
];
/// Additional tables whose keys start with a course id. Their rows are deleted when the course is deleted.
const MORE_OF_COURSE: &[Table] = &[
    Table::Announcements,
    Table::RoomCodes,
    Table::SavedComments,
    Table::CourseBase,
    Table::GraderShares,
    Table::OutageExtensions,
    Table::TeamSets,
    Table::StudentAllowances,
];
/// The last tables to visit whose keys start with a course id. A stored deletion holds its position in these lists, so
/// add new tables here, at the end. Help tickets go with their threads.
const LAST_OF_COURSE: &[Table] = &[
    Table::PendingTimeRequests,
    Table::TimeRequests,
    Table::RunQuotas,
    Table::TopicPractice,
    Table::HelpQueues,
    Table::TestAnswers,
    Table::StarterFetches,
    Table::Curves,
];
/// Tables whose keys start with a user id.
const USER_TABLES: &[Table] = &[
    Table::ItemsSeen,
    Table::Lessons,
    Table::ThreadReads,
    Table::AnnouncementReads,
    Table::NotificationReads,
    Table::MailSent,
    Table::MailPeople,
    Table::Idempotency,
];

/// Selects the work to delete.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Scope<'a> {
    /// The work of all students in a course.
    Everybody {
        course_id: &'a CourseId,
        /// Whether to delete grades too. Set when the course itself is deleted.
        with_grades: bool,
    },
    /// One user's work in a course, or their data outside of any course.
    Person {
        /// The course id, or empty for data outside of any course.
        course_id: &'a CourseId,
        user_id: &'a UserId,
    },
}

/// Schedules the deletion of the work in `scope`.
pub(crate) fn begin(tx: &mut Tx<'_, '_>, scope: &Scope<'_>) -> StoreResult<()> {
    start(tx, scope, false)
}

fn start(tx: &mut Tx<'_, '_>, whose: &Scope<'_>, repeated: bool) -> StoreResult<()> {
    let (course_id, user_id, with_grades) = match *whose {
        Scope::Everybody { course_id, with_grades } => (course_id, UserId::EMPTY, with_grades),
        Scope::Person { course_id, user_id } => (course_id, user_id, false),
    };
    let (course_id, user_id) = (course_id.to_string(), user_id.to_string());
    schedule_batch(tx, ScheduledDeletion { course_id, user_id, with_grades, repeated, ..ScheduledDeletion::default() });
    disk_purge::schedule_next(tx)
}

fn schedule_batch(tx: &mut Tx<'_, '_>, deletion: ScheduledDeletion) {
    // Use distinct job ids, because a course can be deleted while an earlier job is still deleting its students' work.
    let kind: &[u8] = if deletion.with_grades { b"all work " } else { b"work " };
    let id = [kind, deletion.course_id.as_bytes(), b" ", deletion.user_id.as_bytes()].concat();
    schedule::at(tx, schedule::LOW_PRIORITY, &id, What::Deletion(deletion));
}

/// Runs the next batch of a deletion. Returns the amount of work done.
pub(crate) fn run_batch(tx: &mut Tx<'_, '_>, deletion: &ScheduledDeletion) -> Result<usize> {
    let (mut cursor, mut work) = (deletion.clone(), 0);
    let is_first_step = cursor.assignment_id.is_empty() && !cursor.in_course && !cursor.course_id.is_empty();
    if is_first_step {
        work += rows::expire_uploads(tx, &cursor)?;
    }
    while work < BATCH {
        let Some(done) = step(tx, &mut cursor)? else {
            finish(tx, &cursor)?;
            return Ok(work);
        };
        work += 1 + done;
    }
    schedule_batch(tx, cursor);
    Ok(work)
}

/// Deletes a few rows from one table and advances the cursor. Returns the amount of work done, or `None` after the last
/// table.
fn step(tx: &mut Tx<'_, '_>, cursor: &mut ScheduledDeletion) -> Result<Option<usize>> {
    let is_at_assignment = !cursor.assignment_id.is_empty() && !cursor.in_course;
    let (tables, more, prefix) = match (&*cursor.course_id, &*cursor.user_id) {
        ("", user_id) => (USER_TABLES, &[][..], user_id.encode()),
        (course_id, user_id) if cursor.in_course => (COURSE_TABLES, MORE_OF_COURSE, (course_id, user_id).encode()),
        (_, user_id) if is_at_assignment => {
            (ASSIGNMENT_TABLES, MORE_OF_ASSIGNMENT, (cursor.assignment_id(), user_id).encode())
        }
        _ => return next_assignment(tx, cursor).map(Some),
    };
    let more = if cursor.with_grades { more } else { &[] };
    let last = if cursor.in_course { LAST_OF_COURSE } else { &[] };
    let Some(&table) = tables.iter().chain(more).chain(last).nth(cursor.table as usize) else {
        return if is_at_assignment { next_assignment(tx, cursor).map(Some) } else { Ok(None) };
    };
    if cursor.in_course && !rows::includes_course_table(cursor, table) {
        cursor.table += 1;
        return Ok(Some(0));
    }
    // If the user id isn't the second part of the key, scan all of the course's rows.
    let prefix = if cursor.in_course && !rows::is_keyed_by_user(table) { cursor.course_id().encode() } else { prefix };
    let after = Some(&*cursor.after_key).filter(|after| !after.is_empty());
    let found = tx.store.prefix(table, &prefix, after, Order::Ascending, ROWS_PER_READ)?;
    let (is_last, mut work) = (found.len() < ROWS_PER_READ, 0);
    for (key, value) in found {
        work += rows::delete(tx, cursor, table, &key, &value)?;
        if cursor.after_message > 0 {
            return Ok(Some(work));
        }
        cursor.after_key = key;
        if work >= BATCH {
            return Ok(Some(work));
        }
    }
    if is_last {
        cursor.table += 1;
        cursor.after_key.clear();
    }
    Ok(Some(work))
}

/// Advances the cursor to the next assignment, or to the course's own tables after the last assignment.
fn next_assignment(tx: &mut Tx<'_, '_>, at: &mut ScheduledDeletion) -> Result<usize> {
    let after = (!at.assignment_id.is_empty()).then(|| tables::Assignments.key((at.course_id(), at.assignment_id())));
    let next = tx.store.records(tables::Assignments, at.course_id(), after.as_deref(), Order::Ascending, 1)?;
    (at.table, at.after_key) = (0, Vec::new());
    let Some((_, assignment)) = next.into_iter().next() else {
        at.in_course = true;
        return Ok(0);
    };

    at.assignment_id = assignment.assignment_id;
    Ok(rows::draft_of_solo_team(tx, at)?)
}

/// Finishes a deletion: tells clients to reload the course's threads, and writes an audit entry.
fn finish(tx: &mut Tx<'_, '_>, cursor: &ScheduledDeletion) -> StoreResult<()> {
    let Some(course) = tx.store.get(tables::Courses, cursor.course_id())? else { return Ok(()) };
    let subject = match &*cursor.user_id {
        "" => course.slug.clone(),
        user_id => format!("{} {}", course.slug, lookup::person(&*tx.store, UserId::new(user_id))?.username),
    };
    tx.event(EventKind::Thread, cursor.course_id(), "", Audience::Course);
    if (cursor.user_id.is_empty() && !cursor.repeated) || cursor.submissions + cursor.threads > 0 {
        let after = &audit_messages::work_is_gone(&cursor.submissions, &cursor.threads);
        Entry::new(cursor.course_id(), "course.work", &subject).after(after).write(tx);
    }
    Ok(())
}
