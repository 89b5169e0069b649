//! Reads marks and criteria, and converts them for the caller.

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord, MarkingRecord, RubricRecord};
use lectern_proto::v1::{self, Criterion};

use crate::access::prelude::*;
use crate::records::origin::Origin;
use crate::records::quizzes::written;
use crate::records::{assignment, effective_attempt, grade, marking, rubric, submission};
use crate::rules::rubrics::score;

/// Returns an attempt's marks and the student's grade, even if the student submitted nothing. For staff only.
pub fn get_marking(view: &View<'_>, request: &v1::GetMarkingRequest) -> Result<v1::GetMarkingResponse> {
    let access = view.course(&request.course, Role::Staff)?;

    let assignment = assignment::open(view.store, &access, &request.assignment)?;
    let user_id = submission::resolve_user_for_assignment(view, &access, &assignment, &request.user)?;
    let attempt = match request.attempt {
        0 => effective_attempt::attempt(view.store, assignment.id(), &user_id)?,
        attempt => attempt,
    };

    let marking = marking(view, &access, &assignment, &user_id, attempt)?;
    let grade = grade::visible_grade(view, &access, &assignment, &user_id)?;
    Ok(v1::GetMarkingResponse { marking, grade })
}

/// Returns an attempt's marks. Returns `None` if the caller isn't on the staff, or if there is neither a rubric nor a
/// written quiz answer.
pub(crate) fn marking(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> Result<Option<v1::Marking>> {
    if !access.is_staff() {
        return Ok(None);
    }
    if let Some(answers) = written::attempt(view.store, assignment, user_id, attempt)? {
        let marking = written::marking(view.store, &answers)?;
        return Ok(Some(written::to_proto(view.store, &answers, &marking)?));
    }

    if !assignment.rubric {
        return Ok(None);
    }

    let grade = grade::grade(view.store, assignment.id(), user_id)?;
    let stored = marking::read(view.store, assignment, user_id, attempt)?;
    let mut marking = stored.unwrap_or_else(|| marking::new_marking(assignment, user_id, attempt, grade.as_ref()));
    let rubric = rubric::record(view.store, assignment)?;
    let (_, complete) = score::total(&rubric, &marking);

    let starts_from_attempt = marking::add_earlier_marks(view.store, assignment, &mut marking)?.unwrap_or(0);
    Ok(Some(v1::Marking { starts_from_attempt, complete, ..to_proto(view.store, &rubric, &marking, grade.as_ref())? }))
}

/// Finds a criterion by its key or, ignoring case, its title. Returns `None` if `name` is empty or the assignment has
/// no rubric. Refuses an unknown name.
pub(crate) fn find_criterion(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    name: &str,
) -> Result<Option<Criterion>> {
    if !assignment.rubric || name.is_empty() {
        return Ok(None);
    }

    let criteria = rubric::record(store, assignment)?.criteria;
    let by_key = criteria.iter().find(|criterion| criterion.key == name);
    let by_title = || criteria.iter().find(|criterion| criterion.title.to_lowercase() == name.to_lowercase());
    if let Some(criterion) = by_key.or_else(by_title) {
        return Ok(Some(criterion.clone()));
    }

    let known: Vec<&str> = criteria.iter().map(|criterion| &*criterion.key).collect();
    refuse(because::no_criterion(&assignment.slug, &name, &known.join(", ")))
}

/// Returns the id of the user who marked `criterion` on the graded attempt. Returns `None` if the grade isn't based on
/// the rubric, or the criterion is unmarked.
pub fn criterion_grader(store: &dyn Store, grade: &GradeRecord, criterion: &str) -> StoreResult<Option<UserIdBuf>> {
    if !grade.by_rubric && grade.minimum.is_none() {
        return Ok(None);
    }

    let key = (grade.assignment_id(), grade.user_id(), grade.attempt);
    let marking: MarkingRecord = store.get(tables::Markings, key)?.unwrap_or_default();
    Ok(score::mark_of(&marking, criterion).map(|mark| mark.grader_user_id().to_owned()))
}

pub(super) fn to_proto(
    store: &dyn Store,
    rubric: &RubricRecord,
    marking: &MarkingRecord,
    grade: Option<&GradeRecord>,
) -> StoreResult<v1::Marking> {
    let (_, complete) = score::total(rubric, marking);

    Ok(v1::Marking {
        attempt: marking.attempt,
        marks: marking::in_rubric_order(store, rubric, marking, true)?,
        adjustment: marking.adjustment,
        feedback: overall_feedback(marking, grade),
        overall_revision: marking.overall_revision,
        complete,
        waive_late: marking.waive_late,
        ..v1::Marking::default()
    })
}

/// Returns true if a person typed this score for the marked attempt, so that it stands whatever the marks give.
pub(super) fn is_typed_for(grade: &GradeRecord, marking: &MarkingRecord) -> bool {
    grade.attempt == marking.attempt && Origin::of(grade) == Origin::Typed
}

/// Returns the overall feedback. The feedback is stored in the marking until a grade is calculated from the marks.
/// After that, the feedback is stored in the grade.
pub(super) fn overall_feedback(marking: &MarkingRecord, grade: Option<&GradeRecord>) -> String {
    match grade {
        Some(grade) if score::is_from_marking(Some(grade), marking) => grade.feedback.clone(),
        Some(typed) if is_typed_for(typed, marking) && marking.feedback.is_empty() => typed.feedback.clone(),
        _ => marking.feedback.clone(),
    }
}
