//! Final grades that an instructor sets in place of the calculated one: a percentage, a label such as Incomplete, or a
//! grading scheme for one student, such as pass/fail.
//!
//! Staff see an override immediately. The student only sees the override once the course is completed, because the
//! grade can still change until then.

use lectern_grading::{Percent, scheme};
use lectern_proto::internal::v1::{FinalGradeRecord, Words};
use lectern_proto::v1::{self, EventKind};

use crate::access::prelude::*;
use crate::records::final_grade;
use crate::requests::results::{gradebook, grading_policy};
use crate::rules::audit;
use crate::store::phrases;
use crate::store::phrases::{Value as _, audit_messages};
use crate::store::refusal::check_revision;

/// The highest allowed override: 1000 %, in hundredths of a percent.
const MAX_PERCENT: i64 = 100_000;

/// Sets or clears a student's final-grade override. Only instructors can do this, and only until the course is
/// completed.
pub(crate) fn set_final_grade(
    tx: &mut Tx<'_, '_>,
    request: &v1::SetFinalGradeRequest,
) -> Result<v1::SetFinalGradeResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    let student = enrollment::require_student(&*tx.store, &access, &request.user)?;
    let grade = validate_grade(request)?;
    let course_id = access.course.id();
    let before = final_grade::read(&*tx.store, course_id, student.user_id())?.unwrap_or_default();
    let revision = before.revision;
    check_revision(request.base_revision, revision, || Ok(because::final_grade_changed(&student.username, &revision)))?;
    let after = FinalGradeRecord { revision: before.revision + 1, stored: before.stored.clone(), ..grade };
    tx.put(tables::FinalGrades, (course_id, student.user_id()), &after);
    audit::Entry::new(course_id, "final-grade.set", &format!("{} {}", access.course.slug, student.username))
        .before(&describe_for_audit(&before))
        .after(&describe_for_audit(&after))
        .reason(&reason)
        .write(tx);
    tx.event(EventKind::Grading, course_id, &student.user_id, Audience::StaffOf(student.user_id.clone()));
    let total = gradebook::student_total(&tx.view(), &access, student.user_id())?;
    Ok(v1::SetFinalGradeResponse { total: Some(total) })
}

/// Returns the requested grade as a record without a revision.
fn validate_grade(request: &v1::SetFinalGradeRequest) -> Result<FinalGradeRecord> {
    if request.percent.is_some_and(|percent| !(0..=MAX_PERCENT).contains(&percent)) {
        return refuse(because::bad_final_grade());
    }
    let record = FinalGradeRecord { percent: request.percent, ..FinalGradeRecord::default() };
    let given = [request.percent.is_some(), !request.label.is_empty(), !request.levels.is_empty()];
    if given.into_iter().filter(|is_given| *is_given).count() > 1 {
        return refuse(because::several_final_grades());
    }
    let label = if request.label.is_empty() { String::new() } else { validate::line("grade", &request.label)? };
    if label.chars().count() > scheme::MAX_NAME {
        return refuse(because::long_final_label(&scheme::MAX_NAME));
    }
    grading_policy::check_scheme(&v1::GradingPolicy { levels: request.levels.clone(), ..Default::default() })?;
    Ok(FinalGradeRecord { label, levels: request.levels.clone(), ..record })
}

fn describe_for_audit(record: &FinalGradeRecord) -> Words {
    let level = |level: &v1::GradingLevel| audit_messages::level(&level.name, &Percent(level.from).to_string());
    match record.percent {
        Some(percent) => audit_messages::final_percent(&Percent(percent).to_string()),
        None if !record.label.is_empty() => record.label.to_words(),
        None if !record.levels.is_empty() => phrases::joined(", ", record.levels.iter().map(level).collect()),
        None => audit_messages::as_calculated(),
    }
}

#[cfg(test)]
mod tests;
