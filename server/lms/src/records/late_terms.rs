//! Finds who pays for late work or a retake, and checks that they have enough allowance units for a retake.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::{self, LatePayer, LateRule};

use crate::access::prelude::*;
use crate::records::allowances::Book;
use crate::records::{dates, policy, team};

/// Returns `user_id`, followed by the ids of their teammates who are still students in the course.
pub(crate) fn submitters(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> StoreResult<Vec<UserIdBuf>> {
    let mut ids = vec![user_id.to_owned()];
    for id in team::member_ids(store, assignment.id(), user_id)? {
        if id != user_id
            && team::enrollment_matches(store, assignment.course_id(), &id, enrollment::is_current_student)?
        {
            ids.push(id);
        }
    }
    Ok(ids)
}

/// Returns the units that each of these students can spend on an assignment.
pub(crate) fn payers(
    store: &dyn Store,
    book: &Book,
    assignment: &AssignmentRecord,
    rule: &LateRule,
    user_ids: &[UserIdBuf],
) -> StoreResult<Vec<LatePayer>> {
    let payer = |user_id: &UserId| {
        let account = book.account(store, user_id)?;
        let units = account.left_for(assignment, &rule.allowance);
        Ok(LatePayer { student: Some(lookup::person(store, user_id)?), units })
    };
    user_ids.iter().map(|user_id| payer(user_id)).collect()
}

/// Refuses an attempt at a retake if the student or a teammate has too few allowance units left for it.
pub(crate) fn require_retake_paid(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> Result<()> {
    if retake(assignment).is_none() {
        return Ok(());
    }
    let ids = submitters(store, assignment, user_id)?;
    require_paid(store, assignment.course_id(), ids.iter().map(|id| (assignment, &**id)).collect())
}

/// Refuses to grade a retake if the student has too few units left for it. Only checks retakes that take no
/// submissions, such as paper exams. Other retakes are charged when the student submits.
pub(crate) fn require_graded_retakes_paid<'a>(
    store: &dyn Store,
    course_id: &CourseId,
    grades: impl Iterator<Item = (&'a AssignmentRecord, &'a UserId)>,
) -> Result<()> {
    let is_paid_by_grade =
        |it: &AssignmentRecord| retake(it).is_some() && !it.settings.as_ref().is_some_and(dates::takes_submissions);
    require_paid(store, course_id, grades.filter(|(assignment, _)| is_paid_by_grade(assignment)).collect())
}

/// Refuses unless each student has enough allowance units for all of their retakes in `taken`, which lists
/// `(retake, user id)` pairs.
fn require_paid(store: &dyn Store, course_id: &CourseId, taken: Vec<(&AssignmentRecord, &UserId)>) -> Result<()> {
    if taken.is_empty() {
        return Ok(());
    }
    let book = Book::open(store, course_id, &policy::read(store, course_id)?.policy.unwrap_or_default())?;
    let mut spent: BTreeMap<(&UserId, &str), u32> = BTreeMap::new();
    for (assignment, user_id) in taken {
        let account = book.account(store, user_id)?;
        let Some(retake) = retake(assignment).filter(|_| !account.has_taken(assignment)) else { continue };
        let spent = spent.entry((user_id, retake.allowance.as_str())).or_default();
        let left = account.left(&retake.allowance, None).unwrap_or(0).saturating_sub(*spent);
        if left < retake.units {
            let name = lookup::person(store, user_id)?.username;
            return refuse(because::retake_unpaid(&assignment.slug, &retake.units, &retake.allowance, &name, &left));
        }
        *spent += retake.units;
    }
    Ok(())
}

fn retake(assignment: &AssignmentRecord) -> Option<&v1::Retake> {
    assignment.settings.as_ref()?.retake.as_ref()
}
