//! The job that keeps a new release from changing course grades unnoticed.
//!
//! In a completed course, it stores the grades. In a running course, a migration starts it to compare the earlier
//! calculation with today's. It records whose grade changed, so that the instructors can be told.

use lectern_grading::results::Occasion;
use lectern_grading::{Edition, Percent, contract, points};
use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{
    AssignmentRecord, CourseGradeRecord, FinalGradeRecord, GradeRecord, GradingPolicyRecord, ScheduledGradeReview,
};
use lectern_proto::v1::{CourseState, CourseTotal, EventKind};

use crate::access::prelude::*;
use crate::records::course_totals::Ledger;
use crate::records::outline::StoredOutline;
use crate::records::{anonymous, final_grade, grade, policy};
use crate::rules::settle::batches;
use crate::rules::{formulas, schedule};

/// The number of students in one batch.
const BATCH: usize = 50;

/// Starts the job that stores the grades of a completed course.
pub(crate) fn store_grades(tx: &mut Tx<'_, '_>, course_id: &CourseId) {
    schedule_batch(tx, ScheduledGradeReview { course_id: course_id.into(), stores: true, ..Default::default() });
}

/// Stores a completed course's grades again. Tests and quizzes that were running at its end still give scores.
pub(crate) fn score_changed(tx: &mut Tx<'_, '_>, course_id: &CourseId) -> StoreResult<()> {
    if course_state(&*tx.store, course_id)? == CourseState::Completed {
        store_grades(tx, course_id);
    }
    Ok(())
}

fn course_state(store: &dyn Store, course_id: &CourseId) -> StoreResult<CourseState> {
    Ok(store.get(tables::Courses, course_id)?.map_or(CourseState::Deleted, |course| course.state()))
}

fn schedule_batch(tx: &mut Tx<'_, '_>, job: ScheduledGradeReview) {
    let kind = if job.stores { "store " } else { "review " };
    let id = [kind.as_bytes(), job.course_id.as_bytes()].concat();
    schedule::at(tx, schedule::LOW_PRIORITY, &id, What::GradeReview(job));
}

/// A course's calculation before and after an upgrade. Without an upgrade, they are the same.
struct Ledgers {
    old: Ledger,
    new: Ledger,
}

/// Stores or compares the grades of one batch of students. Returns the units of work.
pub(crate) fn run(tx: &mut Tx<'_, '_>, job: &ScheduledGradeReview) -> Result<usize> {
    let course_id = job.course_id();
    let state = course_state(&*tx.store, course_id)?;
    if state == CourseState::Deleted {
        return Ok(1);
    }
    // Format 10 stored no bindings.
    if job.after_user_id.is_empty() && policy::read(&*tx.store, course_id)?.bindings.is_none() {
        formulas::bind(tx, course_id, Occasion::OtherChange)?;
    }

    let course = StoredOutline::read(&*tx.store, course_id)?;
    let is_reopened = state != CourseState::Completed && course.edition == Edition::Current;
    if job.stores && is_reopened {
        return Ok(1);
    }
    let old_edition = match (job.stores, job.from_level_15) {
        (true, _) => course.edition,
        (false, true) => Edition::Level15,
        (false, false) => Edition::Level10,
    };
    let mut ledgers = Ledgers {
        old: Ledger::of(StoredOutline { edition: old_edition, ..course.clone() }),
        new: Ledger::of(StoredOutline { edition: Edition::Current, ..course }),
    };

    let students = batches::next_students(&*tx.store, course_id, &[], job.after_user_id(), BATCH)?;
    for student in students.iter().filter(|student| enrollment::is_graded_student(student)) {
        if job.stores {
            store_student(tx, &mut ledgers, course_id, student.user_id())?;
        } else {
            compare_student(tx, &mut ledgers, course_id, student.user_id())?;
        }
    }

    if students.len() == BATCH
        && let Some(last) = students.last()
    {
        schedule_batch(tx, ScheduledGradeReview { after_user_id: last.user_id.clone(), ..job.clone() });
    } else if job.stores && old_edition != Edition::Current {
        let record = policy::read(&*tx.store, course_id)?;
        let record = GradingPolicyRecord { keeps_level_10: false, keeps_level_15: false, ..record };
        tx.put(tables::GradingPolicies, course_id, &record);
    }
    Ok((1 + students.len()) * (1 + ledgers.new.assignments.len()))
}

/// Stores a student's grade as the staff see it and as the student sees it. A grade that is already stored stays.
fn store_student(tx: &mut Tx<'_, '_>, ledgers: &mut Ledgers, course_id: &CourseId, user_id: &UserId) -> Result<()> {
    let Ledgers { old, new } = ledgers;
    let store = &*tx.store;
    let record = final_grade::read(store, course_id, user_id)?.unwrap_or_default();
    let old_row = old.row(store, course_id, user_id)?;
    let new_row = new.row(store, course_id, user_id)?;

    let mut stored: Vec<CourseGradeRecord> = Vec::new();
    for posted_only in [false, true] {
        let old_marks = old.marks(&old_row, posted_only);
        let new_marks = new.marks(&new_row, posted_only);
        // Some pages leave out a grade that was set by hand.
        for final_override in [record.clone(), FinalGradeRecord::default()] {
            let inputs_digest = new.inputs_digest(&new_marks, &final_override);
            if stored.iter().all(|grade| grade.inputs_digest != inputs_digest) {
                let grade = old.grade(store, course_id, user_id, &old_marks, Some(final_override))?;
                stored.push(CourseGradeRecord { inputs_digest, ..grade });
            }
        }
    }

    if stored != record.stored {
        tx.put(tables::FinalGrades, (course_id, user_id), &FinalGradeRecord { stored, ..record });
    }
    Ok(())
}

/// Records how the upgrade changed a student's grade, if it did.
fn compare_student(tx: &mut Tx<'_, '_>, ledgers: &mut Ledgers, course_id: &CourseId, user_id: &UserId) -> Result<()> {
    let before = calculated_total(&*tx.store, &mut ledgers.old, course_id, user_id)?;
    let after = calculated_total(&*tx.store, &mut ledgers.new, course_id, user_id)?;
    let Some(correction) = describe_correction(&before, &after) else { return Ok(()) };
    add_correction(tx, course_id, user_id, &correction)
}

/// Records that the rules give `calculated` instead of a score from before the upgrade.
pub(crate) fn note_pinned(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    pinned: &GradeRecord,
    calculated: Option<i64>,
) -> Result<()> {
    // The student's name would tell whose anonymous work this is.
    if anonymous::is_active(assignment) {
        return Ok(());
    }

    let stored = points::format(grade::score(pinned));
    let calculated = calculated.map_or_else(|| "no score".into(), points::format);
    let correction = format!("{} stays {stored} instead of {calculated}", assignment.slug);
    add_correction(tx, assignment.course_id(), pinned.user_id(), &correction)
}

fn add_correction(tx: &mut Tx<'_, '_>, course_id: &CourseId, user_id: &UserId, correction: &str) -> Result<()> {
    let record = final_grade::read(&*tx.store, course_id, user_id)?.unwrap_or_default();
    let mut policy = policy::read(&*tx.store, course_id)?;
    policy.corrections += u32::from(record.correction.is_empty());
    policy.corrected_at_ms = tx.now_ms();
    tx.put(tables::GradingPolicies, course_id, &policy);

    let correction = match &*record.correction {
        "" => correction.to_owned(),
        earlier => format!("{earlier}; {correction}"),
    };
    tx.put(tables::FinalGrades, (course_id, user_id), &FinalGradeRecord { correction, ..record });
    tx.event(EventKind::Grading, course_id, course_id, Audience::Course);
    Ok(())
}

fn calculated_total(
    store: &dyn Store,
    ledger: &mut Ledger,
    course_id: &CourseId,
    user_id: &UserId,
) -> Result<CourseTotal> {
    let row = ledger.row(store, course_id, user_id)?;
    let posted_only = false;
    let marks = ledger.marks(&row, posted_only);
    let final_override = final_grade::read(store, course_id, user_id)?.unwrap_or_default();
    Ok(ledger.calculate(&marks, final_override).total.unwrap_or_default())
}

/// Describes how the final grade changed, or else how the current grade did. Returns `None` if neither changed.
fn describe_correction(before: &CourseTotal, after: &CourseTotal) -> Option<String> {
    let old_final = describe_grade(contract::final_percent(before), &before.final_level);
    let new_final = describe_grade(contract::final_percent(after), &after.final_level);
    if old_final != new_final {
        return Some(format!("{old_final} to {new_final}"));
    }

    // Nobody has relied on a current grade or letter that didn't exist.
    let has_new_number = before.current.is_some() && before.current != after.current;
    let has_new_letter = !before.current_level.is_empty() && before.current_level != after.current_level;
    if has_new_number || has_new_letter {
        let old_current = describe_grade(before.current, &before.current_level);
        let new_current = describe_grade(after.current, &after.current_level);
        return Some(format!("{old_current} to {new_current}"));
    }
    None
}

/// Formats a course grade, such as `70.00 C`.
fn describe_grade(percent: Option<i64>, letter: &str) -> String {
    let number = percent.map_or_else(|| "-".into(), |percent| Percent(percent).to_string());
    format!("{number} {letter}").trim_end().to_owned()
}
