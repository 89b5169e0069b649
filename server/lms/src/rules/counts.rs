//! Per-assignment counts of submissions, grades, posted grades and work that needs grading.
//!
//! Every change updates the counts, so listing assignments reads one record per assignment instead of ten thousand
//! grades. The student's gradebook row is updated at the same time.
//!
//! Students who left the course stay in these counts, and reads subtract them (`records/former_students.rs`). Their
//! work doesn't count as needing grading, and stays out of the grading queue until they return.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::internal::v1::{AssignmentCountsRecord, AssignmentRecord, GradeRecord};

use crate::access::prelude::*;
use crate::records::former_students::is_former;
use crate::records::gradebook_rows::{self, Row};
use crate::records::{assignment, assignment_counts};
use crate::rules::gradebook_cells;

/// Counts a student's first submission for an assignment.
pub(crate) fn first_attempt(tx: &mut Tx<'_, '_>, assignment_id: &AssignmentId) -> StoreResult<()> {
    change(tx, assignment_id, |counts| counts.submitted += 1)
}

/// Counts a new late-work request.
pub(crate) fn extension_request(tx: &mut Tx<'_, '_>, assignment_id: &AssignmentId) -> StoreResult<()> {
    change(tx, assignment_id, |counts| counts.extension_requests += 1)
}

/// Sets whether a student's counted attempt needs grading. Does nothing if the value is unchanged.
///
/// The work of students who left the course is kept out of the grading queue: see [`sync_grading_queue`].
pub(crate) fn set_needs_grading(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    needs: bool,
) -> StoreResult<()> {
    let course_id = assignment.course_id();
    let changed = update_grading_queue(tx, assignment, user_id, needs)?;
    if changed || Row::read(&*tx.store, course_id, user_id)?.cell(assignment.number).needs_grading != needs {
        gradebook_cells::change(tx, assignment, user_id, |cell| cell.needs_grading = needs)?;
    }
    Ok(())
}

/// Like [`set_needs_grading`], for a caller that writes the gradebook cell itself. Returns true if the queue changed.
pub(crate) fn update_grading_queue(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    needs: bool,
) -> StoreResult<bool> {
    let course_id = assignment.course_id();
    // The submitter must be enrolled, but their teammates may have left the course.
    let is_queued = needs && (user_id == tx.actor.user_id() || !is_former(&*tx.store, course_id, user_id)?);
    set_queued(tx, assignment.id(), user_id, is_queued)
}

/// Adds a student's work to the grading queue, or removes it. Returns true if the queue changed.
fn set_queued(
    tx: &mut Tx<'_, '_>,
    assignment_id: &AssignmentId,
    user_id: &UserId,
    is_queued: bool,
) -> StoreResult<bool> {
    let key = (assignment_id, user_id);
    if tx.store.contains(tables::NeedsGrading, key)? == is_queued {
        return Ok(false);
    }
    if is_queued {
        tx.put_raw(tables::NeedsGrading, key, Vec::new());
    } else {
        tx.delete(tables::NeedsGrading, key);
    }
    change(tx, assignment_id, |counts| adjust(&mut counts.needs_grading, !is_queued, is_queued))?;
    Ok(true)
}

/// Updates the grading queue after these students left or rejoined a course.
///
/// A student's work is only queued while the student is in the course. While the student is away, their gradebook row
/// records which work needs grading.
pub(crate) fn sync_grading_queue(
    tx: &mut Tx<'_, '_>,
    course_id: &CourseId,
    students: &BTreeSet<UserIdBuf>,
) -> Result<()> {
    // Keyed by assignment number.
    let mut waiting: BTreeMap<u32, Vec<(&UserId, bool)>> = BTreeMap::new();
    for user_id in students {
        let is_enrolled = !is_former(&*tx.store, course_id, user_id)?;
        let row = Row::read(&*tx.store, course_id, user_id)?;
        for (number, _) in row.cells().filter(|(_, cell)| cell.needs_grading) {
            waiting.entry(number).or_default().push((user_id, is_enrolled));
        }
    }
    if waiting.is_empty() {
        return Ok(());
    }
    for assignment in assignment::published_assignments(&*tx.store, course_id)? {
        for (user_id, is_enrolled) in waiting.remove(&assignment.number).unwrap_or_default() {
            set_queued(tx, assignment.id(), user_id, is_enrolled)?;
        }
    }
    Ok(())
}

/// Updates the counts and the gradebook after a grade was set, posted or hidden. `before` is the previous record.
pub(crate) fn grade_changed(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: Option<&GradeRecord>,
    after: &GradeRecord,
) -> StoreResult<()> {
    gradebook_cells::change(tx, assignment, after.user_id(), |cell| cell.set_grade(after))?;
    change(tx, assignment.id(), |counts| {
        adjust(&mut counts.graded, before.is_some(), true);
        adjust(&mut counts.posted, before.is_some_and(|grade| grade.posted), after.posted);
    })
}

/// Updates the counts and the gradebook after a grade was removed.
pub(crate) fn grade_removed(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    before: Option<&GradeRecord>,
) -> StoreResult<()> {
    gradebook_cells::change(tx, assignment, user_id, gradebook_rows::Cell::clear_grade)?;
    change(tx, assignment.id(), |counts| {
        adjust(&mut counts.graded, before.is_some(), false);
        adjust(&mut counts.posted, before.is_some_and(|grade| grade.posted), false);
    })
}

fn change(
    tx: &mut Tx<'_, '_>,
    assignment_id: &AssignmentId,
    update: impl FnOnce(&mut AssignmentCountsRecord),
) -> StoreResult<()> {
    let before = assignment_counts::of(tx.store, assignment_id)?;
    let mut counts = before;
    update(&mut counts);
    if counts != before {
        tx.put(tables::AssignmentCounts, assignment_id, &counts);
    }
    Ok(())
}

fn adjust(count: &mut u32, was: bool, is: bool) {
    match (was, is) {
        (false, true) => *count += 1,
        (true, false) => *count = count.saturating_sub(1),
        _ => {}
    }
}
