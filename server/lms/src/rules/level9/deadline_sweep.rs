//! Rechecks a batch of students against an assignment's current dates.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, EnrollmentRecord};

use crate::access::context::Tx;
use crate::access::enrollment;
use crate::records::policy;
use crate::rules::deadline_sweep::MAX_WORK;
use crate::rules::level9::{lateness_recalc, missing};
use crate::store::phrases::trail;
use crate::store::prelude::*;
use crate::store::refusal::Result;

/// Applies the assignment's current dates to a batch of students: makes attempts less late if the due date was
/// postponed, and gives or removes scores for missing work. Returns the number of students visited and the work done.
pub(crate) fn run(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    batch: &[EnrollmentRecord],
) -> Result<(usize, usize)> {
    let missing_percent = policy::read(&*tx.store, course.id())?.policy.and_then(|policy| policy.missing_percent);
    let (visited, work) = recalculate_lateness(tx, course, assignment, batch)?;
    let students = batch[..visited].iter().filter(|enrollment| enrollment::is_current_student(enrollment));
    let students: Vec<&UserId> = students.map(HasUserId::user_id).collect();
    let not_missing = missing::no_longer_missing(tx, course, assignment, &students)?;
    missing::remove_scores(tx, course, assignment, &not_missing, &trail::not_missing_now())?;
    if let Some(percent) = missing_percent {
        missing::apply_policy(tx, course, assignment, &students, percent)?;
    }
    Ok((visited, work))
}

/// Recalculates lateness for the students in `batch`, until `MAX_WORK` is reached. Returns the number of students
/// visited and the amount of work done.
fn recalculate_lateness(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    batch: &[EnrollmentRecord],
) -> Result<(usize, usize)> {
    let mut work = 0;
    for (visited, enrollment) in batch.iter().enumerate() {
        if work >= MAX_WORK {
            return Ok((visited, work));
        }
        work += 1;
        if enrollment::is_graded_student(enrollment) {
            work += lateness_recalc::reduce_lateness(tx, course, assignment, enrollment.user_id())?;
        }
    }
    Ok((batch.len(), work))
}
