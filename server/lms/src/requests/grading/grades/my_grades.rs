//! Lists a student's own grades and totals.

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::{self, WorkflowState};
use prost::Message;

use crate::access::prelude::*;
use crate::records::assignment::{self, points_possible};
use crate::records::course_totals::{self, Ledger};
use crate::records::{dates, earn_back, effective_attempt, final_grade, grade, group, late_work};
use crate::rules::{late_cost, what_if};
use crate::store::hex::to_hex;
use crate::store::keys::Parts as _;

/// Returns the caller's own grades in a course, with one row per published assignment. Only posted scores are included.
/// The totals cover all posted grades in the course, regardless of the page.
pub fn list_my_grades(view: &View<'_>, request: &v1::ListMyGradesRequest) -> Result<v1::ListMyGradesResponse> {
    let access = CourseAccess::open_own(view.store, view.actor, &request.course)?;
    access.require_student()?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let course_id = access.course.id();
    let user_id = view.actor.user_id();

    let mut ledger = Ledger::open(view.store, course_id)?;
    let marks = grade::posted_marks(view.store, &ledger, course_id, user_id)?;
    let final_override = final_grade::visible(view.store, &access, user_id)?;
    let course_grade = ledger.grade(view.store, course_id, user_id, &marks, final_override)?;
    let (current_score, current_possible, ..) = course_totals::sums(&course_grade);
    let mut response = v1::ListMyGradesResponse {
        current_score,
        current_possible,
        group_totals: course_grade.groups,
        total: course_grade.total,
        ..v1::ListMyGradesResponse::default()
    };

    let mut last_key: Option<Vec<u8>> = None;
    let mut bytes = 0;
    for (index, assignment) in ledger.assignments.iter().enumerate() {
        let key = assignment.id().encode();
        if page.after.as_ref().is_some_and(|after| &key <= after) {
            continue;
        }
        if response.grades.len() == page.rows || bytes >= paging::PAGE_BYTES {
            response.next_page_token = last_key.as_deref().map_or_default(to_hex);
            break;
        }
        if !assignment::is_visible(view.store, &access, assignment)? {
            continue;
        }

        let grade = v1::MyGrade {
            excused: marks[index].excused,
            dropped: course_grade.dropped.contains(&assignment.number),
            dropped_in_final: course_grade.dropped_in_final.contains(&assignment.number),
            ..my_grade(view, &access, assignment)?
        };
        bytes += grade.encoded_len();
        response.grades.push(grade);
        last_key = Some(key);
    }

    response.not_assigned = not_assigned(view, &access, &ledger)?;
    if !request.what_if.is_empty() {
        response.projection = Some(what_if::project(view, &access, &mut ledger, &request.what_if)?);
    }

    let visible = assignment::only_visible(view.store, &access, ledger.assignments)?;
    response.groups = group::without_unpublished(ledger.groups, &visible);
    response.policy = Some(ledger.policy);
    if let Some(terms) = late_cost::Terms::of_caller(view, &access)? {
        terms.add_to_grades(&mut response);
    }
    Ok(response)
}

/// Returns the assignments that a formula names but that are only assigned to other sections. Version 0.3 needs these
/// to calculate what-if grades.
fn not_assigned(view: &View<'_>, access: &CourseAccess, ledger: &Ledger) -> Result<Vec<v1::GradebookColumn>> {
    let mut columns = Vec::new();
    for (index, assignment) in ledger.assignments.iter().enumerate() {
        if ledger.rules.names(index) && !assignment::is_visible(view.store, access, assignment)? {
            columns.push(v1::GradebookColumn {
                assignment_id: assignment.assignment_id.clone(),
                slug: assignment.slug.clone(),
                group_id: assignment::group_id(assignment).into(),
                in_formula: true,
                ..v1::GradebookColumn::default()
            });
        }
    }
    Ok(columns)
}

/// Returns the caller's row for one assignment, without the fields that depend on the course's totals.
fn my_grade(view: &View<'_>, access: &CourseAccess, assignment: &AssignmentRecord) -> Result<v1::MyGrade> {
    let user_id = view.actor.user_id();
    let effective_attempt::EffectiveAttempt { submission, attempts, .. } =
        effective_attempt::visible(view, access, assignment, user_id)?;
    let grade = grade::visible_grade(view, access, assignment, user_id)?;
    let state = match (&grade, &submission) {
        (Some(_), _) => WorkflowState::Graded,
        (None, Some(_)) => WorkflowState::Submitted,
        (None, None) => WorkflowState::Unsubmitted,
    };

    let dates = dates::effective(view.store, &access.course, assignment, user_id)?;
    let late_work = late_work::pending_assignment_ids(view.store, assignment.course_id(), user_id)?;

    Ok(v1::MyGrade {
        late_work_waits: late_work.contains(&assignment.assignment_id),
        assignment_id: assignment.assignment_id.clone(),
        due_at_ms: dates.due_at_ms,
        submitted_at_ms: submission.as_ref().map(|submission| submission.submitted_at_ms),
        attempts,
        assignment_slug: assignment.slug.clone(),
        title: assignment::title(assignment).into(),
        points_possible: points_possible(assignment),
        grade,
        late: earn_back::is_work_late(view.store, submission.as_ref())?,
        missing: attempts == 0 && grade::is_missing(view, &access.course, assignment, user_id)?,
        state: state.into(),
        group_id: assignment::group_id(assignment).into(),
        ..v1::MyGrade::default()
    })
}
