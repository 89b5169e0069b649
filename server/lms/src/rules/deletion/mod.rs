//! Deleting students' work, table after table in bounded steps: that of a whole course, or that of one person.
//!
//! Grades stay, without their feedback; they go only with the course itself. Work that a team submitted belongs to its other
//! members, too, and stays when one of them is deleted.
//!
//! `leaks_tests/personal_data.rs` lists what happens to each table.

pub(crate) mod answers;
pub(crate) mod cleanup;
mod rows;
mod talk;

use lectern_proto::internal::v1::{ScheduleRecord, ScheduledDeletion, schedule_record::What};
use lectern_proto::v1::EventKind;

use crate::access::context::{Audience, Tx};
use crate::records::submission;
use crate::rules::audit::{self, Entry};
use crate::rules::{disk_purge, schedule};
use crate::store::keys::{key1, key2};
use crate::store::refusal::Result;
use crate::store::tables::{self, Table};
use crate::store::words::trail;
use crate::store::{Order, StoreExt, StoreResult, levels, lookup};

/// Rows and chunks that one step deletes.
const BATCH: usize = 200;
/// Rows read at a time: few, since some carry a long text.
const ROWS: usize = 20;

/// Tables whose keys begin with an assignment and a student.
const OF_ASSIGNMENT: &[Table] = &[
    // First, so that no runner gets work that is gone.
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
/// Tables whose keys begin with a course.
const OF_COURSE: &[Table] = &[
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
/// More tables whose keys begin with an assignment. They go with their course, from [`levels::COMPLETE_DELETION`] on.
const MORE_OF_ASSIGNMENT: &[Table] = &[
    Table::Overrides,
    Table::RemovedGrades,
    Table::AnonymousNumbers,
    Table::AnonymousPeople,
    Table::GradersOf,
    Table::GradingHolds,
];
/// More tables whose keys begin with a course. They go with it, from [`levels::COMPLETE_DELETION`] on.
const MORE_OF_COURSE: &[Table] =
    &[Table::Announcements, Table::SavedComments, Table::GraderShares, Table::OutageExtensions, Table::TeamSets];
/// Tables whose keys begin with a person.
const OF_PERSON: &[Table] = &[
    Table::ItemsSeen,
    Table::Lessons,
    Table::ThreadReads,
    Table::AnnouncementReads,
    Table::NotificationReads,
    Table::MailSent,
    Table::MailPeople,
    Table::Idempotency,
];

/// The people whose work is deleted.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Whose<'a> {
    /// Everybody in a course.
    Everybody {
        /// The course.
        course_id: &'a str,
        /// The course itself is deleted, and its grades with it.
        with_grades: bool,
    },
    /// One person in a course; without a course, what is stored of them outside of courses.
    Person {
        /// The course, or nothing.
        course_id: &'a str,
        /// The person.
        user_id: &'a str,
    },
}

/// Returns true if the cluster is at [`levels::COMPLETE_DELETION`].
pub(crate) fn is_complete(tx: &Tx<'_, '_>) -> bool {
    tx.context.feature_level >= levels::COMPLETE_DELETION
}

/// Begins to delete somebody's work.
pub(crate) fn begin(tx: &mut Tx<'_, '_>, whose: &Whose<'_>) {
    start(tx, whose, false);
}

fn start(tx: &mut Tx<'_, '_>, whose: &Whose<'_>, repeated: bool) {
    let (course_id, user_id, with_grades) = match *whose {
        Whose::Everybody { course_id, with_grades } => (course_id, "", with_grades),
        Whose::Person { course_id, user_id } => (course_id, user_id, false),
    };
    let (course_id, user_id) = (course_id.to_owned(), user_id.to_owned());
    go_on_later(tx, ScheduledDeletion { course_id, user_id, with_grades, repeated, ..ScheduledDeletion::default() });
    disk_purge::schedule_next(tx);
}

fn go_on_later(tx: &mut Tx<'_, '_>, deletion: ScheduledDeletion) {
    // A course may be deleted while its work is.
    let kind: &[u8] = if deletion.with_grades { b"all work " } else { b"work " };
    let id = [kind, deletion.course_id.as_bytes(), b" ", deletion.user_id.as_bytes()].concat();
    schedule::at(tx, schedule::WHENEVER, &id, ScheduleRecord { what: Some(What::Deletion(deletion)) });
}

/// Deletes what comes next; returns the work.
pub(crate) fn go_on(tx: &mut Tx<'_, '_>, deletion: &ScheduledDeletion) -> Result<usize> {
    let (mut at, mut work) = (deletion.clone(), 0);
    let is_first_step = at.assignment_id.is_empty() && !at.in_course && !at.course_id.is_empty();
    if is_first_step && is_complete(tx) {
        work += rows::expire_uploads(tx, &at)?;
    }
    while work < BATCH {
        let Some(done) = step(tx, &mut at)? else {
            end(tx, &at)?;
            return Ok(work);
        };
        work += 1 + done;
    }
    go_on_later(tx, at);
    Ok(work)
}

/// Deletes some rows of one table; returns the work, or `None` after the last table.
fn step(tx: &mut Tx<'_, '_>, at: &mut ScheduledDeletion) -> Result<Option<usize>> {
    let is_at_assignment = !at.assignment_id.is_empty() && !at.in_course;
    let (tables, more, prefix) = match (&*at.course_id, &*at.user_id) {
        ("", user_id) => (OF_PERSON, &[][..], key1(user_id)),
        (course_id, user_id) if at.in_course => (OF_COURSE, MORE_OF_COURSE, key2(course_id, user_id)),
        (_, user_id) if is_at_assignment => (OF_ASSIGNMENT, MORE_OF_ASSIGNMENT, key2(&at.assignment_id, user_id)),
        _ => return next_assignment(tx, at).map(Some),
    };
    let more = if at.with_grades && is_complete(tx) { more } else { &[] };
    let Some(&table) = tables.iter().chain(more).nth(at.table as usize) else {
        return if is_at_assignment { next_assignment(tx, at).map(Some) } else { Ok(None) };
    };
    if at.in_course && !rows::is_deleted_of_course(at, table) {
        at.table += 1;
        return Ok(Some(0));
    }
    // Where the person is no second part of the key, all rows are looked at.
    let prefix = if at.in_course && !rows::is_by_person(table) { key1(&at.course_id) } else { prefix };
    let after = Some(&*at.after_key).filter(|after| !after.is_empty());
    let found = tx.store.prefix(table, &prefix, after, Order::Ascending, ROWS)?;
    let (is_last, mut work) = (found.len() < ROWS, 0);
    for (key, value) in found {
        work += rows::delete(tx, at, table, &key, &value)?;
        if at.after_message > 0 {
            return Ok(Some(work));
        }
        at.after_key = key;
        if work >= BATCH {
            return Ok(Some(work));
        }
    }
    if is_last {
        at.table += 1;
        at.after_key.clear();
    }
    Ok(Some(work))
}

/// Goes on to the next assignment, or after the last one to the course's own tables.
fn next_assignment(tx: &mut Tx<'_, '_>, at: &mut ScheduledDeletion) -> Result<usize> {
    let after = (!at.assignment_id.is_empty()).then(|| key2(&at.course_id, &at.assignment_id));
    let next = tx.store.records(tables::Assignments, &key1(&at.course_id), after.as_deref(), Order::Ascending, 1)?;
    (at.table, at.after_key) = (0, Vec::new());
    match next.into_iter().next() {
        Some((_, assignment)) => {
            at.assignment_id = assignment.assignment_id;
            if is_complete(tx) {
                return Ok(rows::draft_of_solo_team(tx, at)?);
            }
            if is_shared(tx, at)? {
                at.table = u32::try_from(OF_ASSIGNMENT.len()).unwrap_or(u32::MAX);
            }
        }
        None => at.in_course = true,
    }
    Ok(0)
}

/// Returns true if the person's latest attempt is a team's. Below [`levels::COMPLETE_DELETION`] all their attempts stay then.
fn is_shared(tx: &Tx<'_, '_>, at: &ScheduledDeletion) -> StoreResult<bool> {
    if at.user_id.is_empty() {
        return Ok(false);
    }
    let latest = submission::latest(&*tx.store, &at.assignment_id, &at.user_id)?;
    Ok(latest.is_some_and(|latest| latest.member_user_ids.len() > 1))
}

/// Writes down what was deleted, and has the course's threads read again.
fn end(tx: &mut Tx<'_, '_>, at: &ScheduledDeletion) -> StoreResult<()> {
    let Some(course) = tx.store.record(tables::Courses, &key1(&at.course_id))? else { return Ok(()) };
    let subject = match &*at.user_id {
        "" => course.slug.clone(),
        user_id => format!("{} {}", course.slug, lookup::person(&*tx.store, user_id)?.username),
    };
    tx.event(EventKind::Thread, &at.course_id, "", Audience::Course);
    if (at.user_id.is_empty() && !at.repeated) || at.submissions + at.threads > 0 {
        let after = &trail::work_is_gone(&at.submissions, &at.threads);
        audit::write(
            tx,
            Entry { course_id: &at.course_id, action: "course.work", subject: &subject, after, ..Entry::default() },
        );
    }
    Ok(())
}
