//! The missing-work policy, which automatically scores work that wasn't submitted by its due date.
//!
//! An assignment's students are checked at the earliest time when work can be missing (`deadline_sweep.rs`). A student
//! gets the policy's score if their own due date has passed, they have no grade, and they aren't excused. Students with
//! a later date (from an extension, an outage or a longer grace period) are checked again at that date. Students who
//! join or rejoin the course after the due date get no score.
//!
//! The score is removed again if the work turns out not to be missing, because a date changed or the student was
//! excused or moved to another section. A score that a person has set in the meantime is kept.

use lectern_grading::{late, points};
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, GradeRecord, Words};
use lectern_proto::v1::{AssignmentSettings, EventKind};

use crate::access::context::{Audience, Tx};
use crate::access::enrollment;
use crate::records::assignment::{self, points_possible};
use crate::records::dates::{self, EffectiveDates};
use crate::records::gradebook_rows::Row;
use crate::records::quizzes::attempt;
use crate::records::{anonymous, grade, policy, submission, team};
use crate::rules::{audit, counts, deadline_sweep, grading};
use crate::store::keys::{key1, key2};
use crate::store::refusal::Result;
use crate::store::words::trail;
use crate::store::{Order, Store, StoreExt, StoreResult, tables};

/// How often to recheck students who are still taking a quiz.
const QUIZ_RECHECK_MS: i64 = 60_000;

/// Schedules a sweep for the moment when work with this due date becomes late, if the course has a missing-work policy.
pub(crate) fn schedule_sweep(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    due_at_ms: Option<i64>,
) -> StoreResult<()> {
    let policy = policy::read(&*tx.store, &assignment.course_id)?.policy.unwrap_or_default();
    if let (Some(due), Some(_)) = (due_at_ms, policy.missing_percent) {
        let course = tx.store.record(tables::Courses, &key1(&assignment.course_id))?;
        let grace_ms = i64::from(course.unwrap_or_default().grace_seconds) * 1000;
        deadline_sweep::sweep_at(tx, assignment, due.saturating_add(grace_ms + 1));
    }
    Ok(())
}

/// Schedules a sweep for every published assignment in a course. Called when the policy changes.
pub(crate) fn schedule_all_sweeps(tx: &mut Tx<'_, '_>, course_id: &str) -> Result<()> {
    for assignment in assignment::published_assignments(&*tx.store, course_id)? {
        let due = assignment.settings.as_ref().and_then(|settings| settings.due_at_ms);
        schedule_sweep(tx, &assignment, due)?;
    }
    Ok(())
}

/// Gives the policy's score to each student whose work is missing. Schedules another sweep if other students' work may
/// become missing later.
pub(crate) fn apply_policy(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    students: &[&str],
    percent: u32,
) -> Result<()> {
    let settings = assignment.settings.clone().unwrap_or_default();
    let score = late::percent_to_score(percent, points_possible(assignment));
    let (mut next_sweep_ms, mut scored): (Option<i64>, Vec<String>) = (None, Vec::new());
    for user_id in students {
        match classify(tx, course, assignment, &settings, user_id)? {
            Verdict::NotMissing => {}
            Verdict::RecheckAt(time_ms) => {
                next_sweep_ms = Some(next_sweep_ms.map_or(time_ms, |other| other.min(time_ms)));
            }
            Verdict::Missing => {
                set_score(tx, assignment, user_id, score)?;
                scored.push((*user_id).to_owned());
            }
        }
    }
    if !scored.is_empty() {
        let before = trail::no_grade_for(&scored.len());
        let after = trail::score_of(&points::format(score), &describe_students(&*tx.store, assignment, &scored)?);
        write_audit(tx, course, assignment, (&before, &after), &trail::nothing_submitted_when_due());
    }
    if let Some(time_ms) = next_sweep_ms {
        deadline_sweep::sweep_at(tx, assignment, time_ms.max(tx.now_ms() + 1));
    }
    Ok(())
}

/// Returns the students who have a missing-work score that the current dates don't justify. The dates are compared with
/// the time of the student's first submission, or with the current time if there is none.
pub(crate) fn no_longer_missing<'s>(
    tx: &Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    students: &[&'s str],
) -> Result<Vec<&'s str>> {
    let settings = assignment.settings.clone().unwrap_or_default();
    let mut found = Vec::new();
    for &user_id in students {
        if missing_work_grade(&*tx.store, assignment, user_id)?.is_none() {
            continue;
        }
        let prefix = key2(&assignment.assignment_id, user_id);
        let first = tx.store.records(tables::Submissions, &prefix, None, Order::Ascending, 1)?;
        let until = first.first().map_or(tx.now_ms(), |(_, first)| first.submitted_at_ms);
        if !dates::effective(&*tx.store, course, assignment, user_id)?.is_missing(&settings, until) {
            found.push(user_id);
        }
    }
    Ok(found)
}

/// Returns the student's automatic grade for missing work, or `None` if there is no grade or a person or quiz set it.
fn missing_work_grade(store: &dyn Store, assignment: &AssignmentRecord, user_id: &str) -> Result<Option<GradeRecord>> {
    let cell = Row::read(store, &assignment.course_id, user_id)?.cell(assignment.number);
    if cell.score.is_none() || cell.graded_attempt > 0 {
        return Ok(None);
    }
    let grade = grade::grade(store, &assignment.assignment_id, user_id)?;
    Ok(grade.filter(|grade| grade.automatic && grade.attempt == 0))
}

/// Removes these students' automatic scores for missing work. Keeps any grade that a person has set since.
pub(crate) fn remove_scores(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    students: &[&str],
    reason: &Words,
) -> Result<()> {
    let mut removed = Vec::new();
    for user_id in students {
        if let Some(grade) = missing_work_grade(&*tx.store, assignment, user_id)? {
            grading::remove(tx, assignment, user_id, Some(&grade))?;
            emit_grade_event(tx, assignment, user_id, grade.posted);
            removed.push((*user_id).to_owned());
        }
    }
    if !removed.is_empty() {
        let before = trail::for_missing_work(&describe_students(&*tx.store, assignment, &removed)?);
        write_audit(tx, course, assignment, (&before, &trail::no_grade()), reason);
    }
    Ok(())
}

/// The decision about a student whose work may be missing.
enum Verdict {
    /// No score is needed: the work is submitted, graded, excused or never due.
    NotMissing,
    /// Check the student again at this time.
    RecheckAt(i64),
    /// The work is missing and gets the policy's score.
    Missing,
}

fn classify(
    tx: &Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    settings: &AssignmentSettings,
    user_id: &str,
) -> Result<Verdict> {
    let cell = Row::read(&*tx.store, &course.course_id, user_id)?.cell(assignment.number);
    if cell.attempts > 0 || cell.score.is_some() || cell.excused || !dates::takes_submissions(settings) {
        return Ok(Verdict::NotMissing);
    }
    let dates = dates::effective(&*tx.store, course, assignment, user_id)?;
    let Some(due) = dates.due_at_ms else { return Ok(Verdict::NotMissing) };
    if !dates.is_missing(settings, tx.now_ms()) {
        return Ok(Verdict::RecheckAt(due.saturating_add(dates.grace_ms + 1)));
    }
    if joined_after_due(&*tx.store, assignment, &dates, user_id)? {
        return Ok(Verdict::NotMissing);
    }
    // A quiz attempt in progress will be submitted when it ends.
    if attempt::has_open_attempt(&*tx.store, &assignment.assignment_id, user_id)? {
        return Ok(Verdict::RecheckAt(next_quiz_recheck(tx.now_ms())));
    }
    // If an upload is in progress, wait until it expires before deciding.
    let mut until = None;
    for member in team::member_ids(&*tx.store, &assignment.assignment_id, user_id)? {
        for pledge in submission::open_pledges(&tx.view(), &assignment.assignment_id, &member)? {
            until = until.max(Some(dates::after_outages(&*tx.store, pledge.expires_at_ms)? + 1));
        }
    }
    Ok(until.map_or(Verdict::Missing, Verdict::RecheckAt))
}

/// Returns true if the student joined or rejoined the course when the work was already overdue.
fn joined_after_due(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    dates: &EffectiveDates,
    user_id: &str,
) -> StoreResult<bool> {
    let enrollment = enrollment::find(store, &assignment.course_id, user_id)?.unwrap_or_default();
    let joined_at_ms = enrollment.back_at_ms.unwrap_or(enrollment.created_at_ms);
    // Staff can set a due date that has already passed. Such a date still applies to the students who were enrolled
    // when staff set it.
    let set_at_ms = assignment.due_moved_at_ms.max(assignment.published_at_ms).unwrap_or(assignment.created_at_ms);
    Ok(joined_at_ms > set_at_ms && dates.is_late(joined_at_ms))
}

/// Returns the time at which to recheck students who are taking a quiz.
///
/// The time is rounded up so that these students share one sweep. With separate times, each student would trigger a
/// sweep of the course, and each of those sweeps would again trigger one sweep per student.
fn next_quiz_recheck(now_ms: i64) -> i64 {
    (now_ms / QUIZ_RECHECK_MS + 1) * QUIZ_RECHECK_MS
}

fn set_score(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, user_id: &str, score: i64) -> Result<()> {
    let (posted, posted_at_ms) = grade::posting_state(grade::posts_automatically(assignment), None, tx.now_ms());
    let grade = GradeRecord {
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        user_id: user_id.into(),
        entered_score: score,
        graded_at_ms: tx.now_ms(),
        posted,
        posted_at_ms,
        revision: grade::next_revision(&*tx.store, &assignment.assignment_id, user_id, None)?,
        automatic: true,
        ..GradeRecord::default()
    };
    tx.put(tables::Grades, key2(&assignment.assignment_id, user_id), &grade);
    counts::grade_changed(tx, assignment, None, &grade)?;
    emit_grade_event(tx, assignment, user_id, posted);
    Ok(())
}

/// Emits a grade event to the staff, and also to the student if the grade is posted.
fn emit_grade_event(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, user_id: &str, posted: bool) {
    let audience = if posted { Audience::UserAndStaff(user_id.into()) } else { Audience::StaffOf(user_id.into()) };
    tx.event(EventKind::Grade, &assignment.course_id, &assignment.assignment_id, audience);
}

/// Lists the students for the audit trail. Under anonymous grading, only says how many students there are.
fn describe_students(store: &dyn Store, assignment: &AssignmentRecord, students: &[String]) -> Result<Words> {
    if anonymous::is_active(assignment) {
        return Ok(trail::students(&students.len()));
    }
    grade::names_for_audit(store, students.iter())
}

/// Writes a single audit entry for all students in a batch.
fn write_audit(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    (before, after): (&Words, &Words),
    reason: &Words,
) {
    let subject = format!("{}/{}", course.slug, assignment.slug);
    let (course_id, action) = (&*course.course_id, "grade.missing");
    audit::write(
        tx,
        audit::Entry { course_id, action, subject: &subject, before: &before, after: &after, reason: &reason },
    );
}

#[cfg(test)]
#[path = "missing_tests.rs"]
mod tests;
