//! Collects the recalculations that a command causes, until the command has stored all its changes.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{AssignmentRecord, ScheduledRecalculation};
use lectern_proto::v1::CourseState;

use crate::access::prelude::*;
use crate::records::allowances;
use crate::rules::settle::team_limits;

/// Queues a recalculation of some assignments. If `students` is `None`, it covers the whole course.
pub(crate) fn rules_changed(
    tx: &mut Tx<'_, '_>,
    course_id: &CourseId,
    assignment_ids: Vec<String>,
    students: Option<&BTreeSet<UserIdBuf>>,
) -> StoreResult<()> {
    if assignment_ids.is_empty() {
        return Ok(());
    }
    queue(tx, ScheduledRecalculation { assignment_ids, ..job(course_id) }, students)
}

/// Queues a recalculation of all late and missing work, after a late rule, an allowance or the policy has changed.
pub(crate) fn late_rules_changed(
    tx: &mut Tx<'_, '_>,
    course_id: &CourseId,
    students: Option<&BTreeSet<UserIdBuf>>,
) -> StoreResult<()> {
    queue(tx, ScheduledRecalculation { skip_on_time: true, ..job(course_id) }, students)
}

/// Queues a recalculation of late work after an assignment was deleted or its excuses changed. Both refund what a
/// student paid for an extension.
pub(crate) fn refunds_changed(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    students: Option<&BTreeSet<UserIdBuf>>,
) -> StoreResult<()> {
    let payers = allowances::payers(&*tx.store, assignment, students)?;
    late_rules_changed(tx, assignment.course_id(), Some(&payers))
}

/// Builds a job that recalculates all grades in a course.
pub(crate) fn job(course_id: &CourseId) -> ScheduledRecalculation {
    ScheduledRecalculation { course_id: course_id.into(), ..ScheduledRecalculation::default() }
}

/// Queues a recalculation to start at the end of the command. Does nothing in a completed course.
pub(crate) fn queue(
    tx: &mut Tx<'_, '_>,
    mut job: ScheduledRecalculation,
    students: Option<&BTreeSet<UserIdBuf>>,
) -> StoreResult<()> {
    if students.is_some_and(BTreeSet::is_empty) {
        return Ok(());
    }

    let course = tx.store.get(tables::Courses, job.course_id())?.unwrap_or_default();
    if !matches!(course.state(), CourseState::Available | CourseState::Unpublished) {
        return Ok(());
    }

    // A job that lists no students covers the whole course.
    job.user_ids = match students {
        Some(students) if students.len() <= limits::MAX_PAGE_ROWS => {
            students.iter().map(UserIdBuf::to_string).collect()
        }
        _ => Vec::new(),
    };

    match tx.recalculations.last_mut() {
        Some(last) if differ_only_in_assignments(last, &job) => add_assignments(last, job.assignment_ids),
        _ => tx.recalculations.push(job),
    }
    Ok(())
}

fn differ_only_in_assignments(a: &ScheduledRecalculation, b: &ScheduledRecalculation) -> bool {
    *a == ScheduledRecalculation { assignment_ids: a.assignment_ids.clone(), ..b.clone() }
}

/// Extends a job to more assignments. An empty list stands for all assignments.
fn add_assignments(job: &mut ScheduledRecalculation, assignment_ids: Vec<String>) {
    if job.assignment_ids.is_empty() || assignment_ids.is_empty() {
        job.assignment_ids.clear();
    } else {
        job.assignment_ids.extend(assignment_ids);
    }
}

/// Whether the instructor agreed that a command's recalculations may lower posted grades.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Consent {
    Given,
    Withheld,
}

impl Consent {
    /// Converts the `lower` field of a request.
    pub(crate) fn of(lower: bool) -> Self {
        if lower { Self::Given } else { Self::Withheld }
    }
}

/// Removes and returns the recalculations that the current command has queued, plus further ones for affected
/// teammates.
pub(crate) fn take(tx: &mut Tx<'_, '_>, consent: Consent) -> Result<Vec<ScheduledRecalculation>> {
    let mut jobs = std::mem::take(&mut tx.recalculations);
    for job in &mut jobs {
        job.index = tx.context.index;
        job.lower |= consent == Consent::Given;
    }

    let mut follow_ups = Vec::new();
    for job in &jobs {
        if let Some(follow_up) = team_limits::follow_up(&*tx.store, job)?
            && !follow_ups.contains(&follow_up)
        {
            follow_ups.push(follow_up);
        }
    }

    jobs.append(&mut follow_ups);
    Ok(jobs)
}
