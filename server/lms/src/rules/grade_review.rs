//! Takes courses to the corrected calculation of course grades, when the cluster reaches feature level 11.
//!
//! A completed course keeps the old calculation. In a running course, a job compares both, and records whose grade
//! changed, so that the instructors can be told.

use lectern_grading::results::Occasion;
use lectern_grading::{Edition, Percent, contract};
use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{FinalGradeRecord, GradingPolicyRecord, ScheduleRecord, ScheduledGradeReview};
use lectern_proto::v1::{CourseState, EventKind};

use crate::access::context::{Audience, Tx};
use crate::access::enrollment;
use crate::records::course_totals::Ledger;
use crate::records::outline::StoredOutline;
use crate::records::{final_grade, policy};
use crate::rules::settle::batches;
use crate::rules::{formulas, schedule};
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::{Store, paging, tables};

/// The number of students that one batch compares.
const BATCH: usize = 50;

/// Marks the completed courses, and schedules the review of the others.
pub(crate) fn begin(tx: &mut Tx<'_, '_>) -> Result<()> {
    let mut courses = Vec::new();
    paging::each(&*tx.store, tables::Courses, (), usize::MAX, |course| {
        courses.push((course.state(), course.course_id));
        Ok(())
    })?;
    for (state, course_id) in courses {
        if state == CourseState::Completed {
            let record =
                GradingPolicyRecord { keeps_level_10: true, ..policy::read(&*tx.store, CourseId::new(&course_id))? };
            tx.put(tables::GradingPolicies, CourseId::new(&course_id), &record);
        } else if state != CourseState::Deleted {
            schedule_batch(tx, ScheduledGradeReview { course_id, after_user_id: String::new() });
        }
    }
    Ok(())
}

fn schedule_batch(tx: &mut Tx<'_, '_>, job: ScheduledGradeReview) {
    let id = [b"review ", job.course_id.as_bytes()].concat();
    schedule::at(tx, schedule::LOW_PRIORITY, &id, ScheduleRecord { what: Some(What::GradeReview(job)) });
}

/// Reviews one batch of students. Returns the units of work.
pub(crate) fn run(tx: &mut Tx<'_, '_>, job: &ScheduledGradeReview) -> Result<usize> {
    let course_id = job.course_id();
    if job.after_user_id.is_empty() {
        formulas::bind(tx, course_id, Occasion::OtherChange)?;
    }
    let course = StoredOutline::read(&*tx.store, course_id)?;
    let mut old = Ledger::of(StoredOutline { edition: Edition::Level10, ..course.clone() });
    let mut new = Ledger::of(course);
    let students = batches::next_students(&*tx.store, course_id, &[], job.after_user_id(), BATCH)?;
    let mut corrections = 0;
    for user_id in students.iter().filter(|it| enrollment::is_graded_student(it)).map(HasUserId::user_id) {
        let before = grades(&*tx.store, &mut old, course_id, user_id)?;
        let after = grades(&*tx.store, &mut new, course_id, user_id)?;
        let Some((before, after)) = before.iter().zip(&after).find(|(before, after)| before != after) else { continue };
        let record = final_grade::read(&*tx.store, course_id, user_id)?.unwrap_or_default();
        let record = FinalGradeRecord { correction: format!("{before} to {after}"), ..record };
        tx.put(tables::FinalGrades, (course_id, user_id), &record);
        corrections += 1;
    }
    if corrections > 0 {
        let mut record = policy::read(&*tx.store, course_id)?;
        record.corrections += corrections;
        record.corrected_at_ms = tx.now_ms();
        tx.put(tables::GradingPolicies, course_id, &record);
        tx.event(EventKind::Grading, course_id, course_id, Audience::Course);
    }
    if let Some(last) = students.get(BATCH - 1) {
        schedule_batch(tx, ScheduledGradeReview { after_user_id: last.user_id.clone(), ..job.clone() });
    }
    Ok((1 + students.len()) * (1 + new.assignments.len()))
}

/// Returns a student's final and current grade, each such as `70.00 C`.
fn grades(store: &dyn Store, ledger: &mut Ledger, course_id: &CourseId, user_id: &UserId) -> Result<[String; 2]> {
    let marks = ledger.marks(&ledger.row(store, course_id, user_id)?, false);
    let totals = ledger.totals(&marks);
    let total = ledger.total(&totals, final_grade::read(store, course_id, user_id)?);
    Ok([(contract::final_percent(&total), &total.final_level), (total.current, &total.current_level)].map(
        |(percent, label)| {
            let number = percent.map_or_else(|| "-".into(), |percent| Percent(percent).to_string());
            format!("{number} {label}").trim_end().to_owned()
        },
    ))
}
