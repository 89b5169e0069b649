//! Recalculates grades on request. The submodules preview changes of rules and scores, and explain how scores came about.

pub(crate) mod catch_up;
mod comparison;
mod explanation;
mod prepared_grade;
mod preview;
mod score_warnings;
mod score_write;
mod surprises;

use std::collections::BTreeSet;

use lectern_proto::internal::v1::ScheduledRecalculation;
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::grade;
use crate::rules::audit;
use crate::rules::settle::batches;
use crate::store::phrases::audit_messages;

pub use explanation::explain_scores;
pub use prepared_grade::prepare_grade;
pub use preview::preview_rule_changes;
pub use score_write::preview_score_write;

/// Recalculates grades from the current grading rules. This includes frozen grades, which kept their score when a rule
/// change would have lowered it. Instructors only.
pub(crate) fn recalculate_grades(
    tx: &mut Tx<'_, '_>,
    request: &v1::RecalculateGradesRequest,
) -> Result<v1::RecalculateGradesResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    if request.users.len() > limits::MAX_PAGE_ROWS {
        return refuse(because::too_many_to_recalculate(&limits::MAX_PAGE_ROWS));
    }

    let mut job = ScheduledRecalculation { unfreeze: true, ..batches::job(access.course.id()) };
    let mut subject = access.course.slug.clone();
    if !request.assignment.is_empty() {
        let assignment = grade::gradable_assignment(&*tx.store, &access, &request.assignment)?;
        subject = format!("{subject}/{}", assignment.slug);
        job.assignment_ids.push(assignment.assignment_id);
    }

    let mut named = BTreeSet::new();
    for name in &request.users {
        let student = enrollment::require_student(&*tx.store, &access, name)?;
        named.insert(student.user_id().to_owned());
    }
    let students = if named.is_empty() { None } else { Some(&named) };
    batches::queue(tx, job, students)?;

    let effect = if request.lower { audit_messages::posted_may_fall() } else { audit_messages::posted_stay() };
    audit::Entry::new(access.course.id(), "grades.recalculate", &subject).after(&effect).reason(&reason).write(tx);
    Ok(v1::RecalculateGradesResponse {})
}
