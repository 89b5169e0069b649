//! Gives a student or section more time, by moving the due and closing dates that apply to them.

use std::collections::BTreeSet;

use lectern_grading::calendar::Calendar;
use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::{self, OverriddenDate, OverrideSettings};

use crate::access::prelude::*;
use crate::records::{assignment, dates, extension, late_rules, late_settings, policy};
use crate::requests::deadlines::extensions::{self, Target};

/// The maximum number of assignments that one command postpones.
const MAX_ASSIGNMENTS: usize = 50;

/// Postpones the due and closing dates of one or more assignments, for a student or a section.
pub(crate) fn postpone_dates(
    tx: &mut Tx<'_, '_>,
    request: &v1::PostponeDatesRequest,
) -> Result<v1::PostponeDatesResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    if !(1..=MAX_ASSIGNMENTS).contains(&request.assignments.len()) {
        return refuse(because::no_assignments_to_postpone(&MAX_ASSIGNMENTS));
    }
    let policy = policy::read(&*tx.store, access.course.id())?.policy.unwrap_or_default();
    let calendar = late_rules::calendar(&access.course, &policy);
    let whom = v1::SetOverrideRequest {
        user: request.user.clone(),
        section: request.section.clone(),
        reason: request.reason.clone(),
        ..Default::default()
    };
    let (mut seen, mut overrides) = (BTreeSet::new(), Vec::new());
    for name in &request.assignments {
        let assignment = assignment::open(&*tx.store, &access, name)?;
        if seen.insert(assignment.number) {
            overrides.push(postpone(tx, &access, &assignment, &calendar, &whom, request.seconds)?);
        }
    }
    Ok(v1::PostponeDatesResponse { overrides })
}

/// Moves a student's or section's dates by `seconds`. `whom` supplies the student or section, and the reason. The
/// caller must check permissions.
///
/// A closing time that the assignment's late rule defines (e.g. two days after the due date) moves with the due date,
/// and needs no update.
pub(crate) fn postpone(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    calendar: &Calendar,
    whom: &v1::SetOverrideRequest,
    seconds: u32,
) -> Result<v1::Override> {
    late_settings::check_duration(seconds)?;
    if seconds == 0 {
        return refuse(because::no_time_given());
    }
    let target = Target::from_request(&*tx.store, access, whom)?;
    let stored = tx.store.get(tables::Overrides, (assignment.id(), target.id()))?;
    let own = stored.as_ref().and_then(|record| record.settings).unwrap_or_default();
    let in_effect = match &target {
        Target::Student(student) => extension::in_effect(&*tx.store, assignment, student.user_id())?,
        Target::Section(_) => extension::of_assignment(&*tx.store, assignment)?.remove(target.id()).unwrap_or_default(),
    };
    let (Some(due), lock) = dates::configured_due_and_lock(assignment, &in_effect) else {
        return refuse(because::no_due_date_to_move(&assignment.slug));
    };
    let moved = |at_ms: i64| OverriddenDate { at_ms: Some(calendar.add(at_ms, seconds)) };
    let request = v1::SetOverrideRequest {
        assignment: assignment.assignment_id.clone(),
        settings: Some(OverrideSettings { due: Some(moved(due)), lock: lock.map(moved).or(in_effect.lock), ..own }),
        base_revision: stored.map_or(0, |record| record.revision),
        ..whom.clone()
    };
    Ok(extensions::save_override(tx, access, &request)?.r#override.unwrap_or_default())
}
