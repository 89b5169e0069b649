//! Takes a running course from release 0.3.0 or earlier to the corrected calculation of course grades.
//!
//! The second migration starts this job. It compares both calculations, and records whose grade changed, so that the
//! instructors can be told.

use lectern_grading::results::Occasion;
use lectern_grading::{Edition, Percent, contract};
use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{FinalGradeRecord, ScheduleRecord, ScheduledGradeReview};
use lectern_proto::v1::{CourseTotal, EventKind};

use crate::access::context::{Audience, Tx};
use crate::access::enrollment;
use crate::records::course_totals::Ledger;
use crate::records::outline::StoredOutline;
use crate::records::{final_grade, policy};
use crate::rules::settle::batches;
use crate::rules::{formulas, schedule};
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::{Store, tables};

/// The number of students that one batch compares.
const BATCH: usize = 50;

fn schedule_batch(tx: &mut Tx<'_, '_>, job: ScheduledGradeReview) {
    let id = [b"review ", job.course_id.as_bytes()].concat();
    schedule::at(tx, schedule::LOW_PRIORITY, &id, ScheduleRecord { what: Some(What::GradeReview(job)) });
}

/// Reviews one batch of students. Returns the units of work.
pub(crate) fn run(tx: &mut Tx<'_, '_>, job: &ScheduledGradeReview) -> Result<usize> {
    let course_id = job.course_id();
    let is_first_batch = job.after_user_id.is_empty();
    if is_first_batch {
        formulas::bind(tx, course_id, Occasion::OtherChange)?;
    }

    let course = StoredOutline::read(&*tx.store, course_id)?;
    let mut old = Ledger::of(StoredOutline { edition: Edition::Level10, ..course.clone() });
    let mut new = Ledger::of(course);
    let students = batches::next_students(&*tx.store, course_id, &[], job.after_user_id(), BATCH)?;

    let mut corrections = 0;
    for student in students.iter().filter(|student| enrollment::is_graded_student(student)) {
        let user_id = student.user_id();
        let before = course_total(&*tx.store, &mut old, course_id, user_id)?;
        let after = course_total(&*tx.store, &mut new, course_id, user_id)?;
        let Some(correction) = describe_correction(&before, &after) else { continue };

        let record = final_grade::read(&*tx.store, course_id, user_id)?.unwrap_or_default();
        tx.put(tables::FinalGrades, (course_id, user_id), &FinalGradeRecord { correction, ..record });
        corrections += 1;
    }

    if corrections > 0 {
        let mut record = policy::read(&*tx.store, course_id)?;
        record.corrections += corrections;
        record.corrected_at_ms = tx.now_ms();
        tx.put(tables::GradingPolicies, course_id, &record);
        tx.event(EventKind::Grading, course_id, course_id, Audience::Course);
    }

    if students.len() == BATCH
        && let Some(last) = students.last()
    {
        schedule_batch(tx, ScheduledGradeReview { after_user_id: last.user_id.clone(), ..job.clone() });
    }
    Ok((1 + students.len()) * (1 + new.assignments.len()))
}

fn course_total(store: &dyn Store, ledger: &mut Ledger, course_id: &CourseId, user_id: &UserId) -> Result<CourseTotal> {
    let row = ledger.row(store, course_id, user_id)?;
    let posted_only = false;
    let marks = ledger.marks(&row, posted_only);
    let totals = ledger.totals(&marks);
    let final_grade = final_grade::read(store, course_id, user_id)?;
    Ok(ledger.total(&totals, final_grade))
}

/// Describes how the final grade changed, or else how the current grade did. Returns `None` if neither changed.
fn describe_correction(before: &CourseTotal, after: &CourseTotal) -> Option<String> {
    let old_final = describe_grade(contract::final_percent(before), &before.final_level);
    let new_final = describe_grade(contract::final_percent(after), &after.final_level);
    if old_final != new_final {
        return Some(format!("{old_final} to {new_final}"));
    }

    let old_current = describe_grade(before.current, &before.current_level);
    let new_current = describe_grade(after.current, &after.current_level);
    if old_current != new_current {
        return Some(format!("{old_current} to {new_current}"));
    }
    None
}

/// Formats a course grade, such as `70.00 C`.
fn describe_grade(percent: Option<i64>, letter: &str) -> String {
    let number = percent.map_or_else(|| "-".into(), |percent| Percent(percent).to_string());
    format!("{number} {letter}").trim_end().to_owned()
}
