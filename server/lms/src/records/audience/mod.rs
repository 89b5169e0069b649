//! Decides an assignment's audience: the students that it is assigned to. An assignment can be limited to some
//! sections, and can excuse whole sections.
//!
//! * The audience is based on the sections that a student was in on the due date. Changing section later neither adds
//!   nor removes overdue work.
//! * A student outside the audience keeps the assignment if they have work, a grade or their own extension.
//! * Work that is not assigned doesn't count, and the student doesn't see it.
//!
//! The result isn't stored per student, so a change of the audience takes effect for everyone at once.

use lectern_proto::internal::v1::{AssignmentRecord, EnrollmentRecord};

use crate::access::prelude::*;
use crate::records::gradebook_rows::{Cell, CellContext, Row};
use crate::records::quizzes::{attempt, quiz};
use crate::records::{dates, extension, timed};

/// Whether an assignment applies to a student, based on the student's sections.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Status {
    Assigned,
    /// One of the student's sections is excused.
    Excused,
    /// The assignment is for other sections.
    NotAssigned,
}

/// Returns the ids of the sections that an assignment is for. Empty means everyone.
pub(crate) fn section_ids(assignment: &AssignmentRecord) -> &[String] {
    assignment.settings.as_ref().map_or(&[][..], |settings| settings.sections.as_slice())
}

/// Returns true if the assignment is limited to some sections, or excuses any section.
pub(crate) fn depends_on_sections(assignment: &AssignmentRecord) -> bool {
    !section_ids(assignment).is_empty() || !assignment.excused_section_ids.is_empty()
}

/// Returns whether an assignment applies to a student. `cell` is the student's gradebook cell for the assignment.
pub(crate) fn status(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    student: &EnrollmentRecord,
    cell: Cell,
) -> StoreResult<Status> {
    if !depends_on_sections(assignment) {
        return Ok(Status::Assigned);
    }
    let own = sections_when_due(store, assignment, student)?;
    let is_in = |ids: &[String]| own.iter().any(|id| ids.contains(id));
    let audience = section_ids(assignment);
    Ok(if !audience.is_empty() && !is_in(audience) && !is_involved(store, assignment, student.user_id(), cell)? {
        Status::NotAssigned
    } else if is_in(&assignment.excused_section_ids) {
        Status::Excused
    } else {
        Status::Assigned
    })
}

/// Returns whether an assignment applies to a student. Unlike [`status`], this looks up the student's enrolment and
/// gradebook cell itself.
pub(crate) fn status_of(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<Status> {
    if !depends_on_sections(assignment) {
        return Ok(Status::Assigned);
    }
    let student = enrollment::find(store, assignment.course_id(), user_id)?.unwrap_or_default();
    let cell = Row::read(store, assignment.course_id(), user_id)?.cell(assignment.number);
    status(store, assignment, &student, cell)
}

/// Returns true if the work is assigned to the student, even if they are excused.
pub(crate) fn includes(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<bool> {
    Ok(status_of(store, assignment, user_id)? != Status::NotAssigned)
}

/// Returns true if a student may know that they have a published assignment. A score gives it to a student of another
/// section, but that must not show until the score is posted.
pub(crate) fn is_shown(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    student: &EnrollmentRecord,
) -> StoreResult<bool> {
    if came_after_leaving(assignment, student) {
        return Ok(false);
    }
    if section_ids(assignment).is_empty() {
        return Ok(true);
    }
    let mut cell = Row::read(store, assignment.course_id(), student.user_id())?.cell(assignment.number);
    if !cell.posted {
        cell.score = None;
    }
    Ok(status(store, assignment, student, cell)? != Status::NotAssigned)
}

/// Returns true if the student has left the course, and the assignment was published since.
fn came_after_leaving(assignment: &AssignmentRecord, student: &EnrollmentRecord) -> bool {
    let absence = student.absences.last().filter(|it| it.until_ms.is_none() && enrollment::has_left(student));
    absence.is_some_and(|it| assignment.published_at_ms.unwrap_or(assignment.created_at_ms) >= it.from_ms)
}

/// Filters `members` down to the students that the assignment is assigned to.
pub(crate) fn only_included(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    members: Vec<EnrollmentRecord>,
) -> StoreResult<Vec<EnrollmentRecord>> {
    let mut included = Vec::with_capacity(members.len());
    for member in members {
        if includes(store, assignment, member.user_id())? {
            included.push(member);
        }
    }
    Ok(included)
}

/// Returns true if the student left one of the assignment's sections after the assignment was published.
pub(crate) fn has_left(assignment: &AssignmentRecord, student: &EnrollmentRecord) -> bool {
    let published_at_ms = assignment.published_at_ms.unwrap_or(assignment.created_at_ms);
    let since = student.former_sections.iter().filter(|former| former.until_ms > published_at_ms);
    since.flat_map(|former| &former.section_ids).any(|id| section_ids(assignment).contains(id))
}

/// Returns true if the assignment doesn't count for the student, because it is for other sections or the student's
/// section is excused.
pub(crate) fn is_exempt(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<bool> {
    Ok(status_of(store, assignment, user_id)? != Status::Assigned)
}

/// Reads a student's gradebook row. If an assignment doesn't count because of the student's sections, its cell is
/// marked as excused. Never store the returned row.
pub(crate) fn row(
    store: &dyn Store,
    course_id: &CourseId,
    assignments: &[AssignmentRecord],
    user_id: &UserId,
) -> StoreResult<Row> {
    let mut row = Row::read(store, course_id, user_id)?;
    let student = enrollment::find(store, course_id, user_id)?.unwrap_or_default();
    if !assignments.iter().any(depends_on_sections) && !enrollment::has_left(&student) {
        return Ok(row);
    }
    for assignment in assignments {
        let cell = row.cell(assignment.number);
        let status = status(store, assignment, &student, cell)?;
        let not_assigned = status == Status::NotAssigned;
        let not_shown = not_assigned
            || came_after_leaving(assignment, &student)
            || (cell.score.is_some() && !cell.posted && !is_shown(store, assignment, &student)?);
        if status != Status::Assigned || not_shown {
            let excused = cell.excused || status != Status::Assigned;
            row.set(
                assignment.number,
                Cell { excused, context: CellContext { not_assigned, not_shown, ..cell.context }, ..cell },
            );
        }
    }
    Ok(row)
}

/// Counts the students that an assignment is assigned to. Caches the course's students, so that they are read only once
/// for several assignments.
#[derive(Default)]
pub(crate) struct Headcount(Option<Vec<(EnrollmentRecord, Row)>>);

impl Headcount {
    /// Returns how many current students have the assignment, among those whom the caller can see. Returns `None` if
    /// the assignment is for everyone.
    pub(crate) fn of(
        &mut self,
        store: &dyn Store,
        access: &CourseAccess,
        assignment: &AssignmentRecord,
    ) -> StoreResult<Option<u32>> {
        if section_ids(assignment).is_empty() {
            return Ok(None);
        }
        if self.0.is_none() {
            let mut students = Vec::new();
            for member in enrollment::of_course(store, assignment.course_id())? {
                if enrollment::is_current_student(&member) && access.sees(&member) {
                    let row = Row::read(store, member.course_id(), member.user_id())?;
                    students.push((member, row));
                }
            }
            self.0 = Some(students);
        }
        let mut count = 0;
        for (student, row) in self.0.iter().flatten() {
            count += u32::from(status(store, assignment, student, row.cell(assignment.number))? != Status::NotAssigned);
        }
        Ok(Some(count))
    }
}

/// Returns the sections that a student was in on the due date. Returns their current sections if there is no due date,
/// or if it hasn't passed yet.
fn sections_when_due<'a>(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    student: &'a EnrollmentRecord,
) -> StoreResult<Vec<&'a String>> {
    // Staff can publish work that is already overdue. In that case, use the student's sections at the time of
    // publication.
    let published_at_ms = assignment.published_at_ms.unwrap_or(assignment.created_at_ms);
    if student.former_sections.last().is_some_and(|former| former.until_ms > published_at_ms) {
        let inherited = extension::inherited(store, assignment, student.user_id())?;
        let mut due_ms = dates::configured_due_and_lock(assignment, &inherited).0;

        // The student's own due date may be earlier than that of their section.
        let own = extension::of_student(store, assignment, student.user_id())?;
        due_ms = due_ms.into_iter().chain(dates::configured_due_and_lock(assignment, &own).0).min();
        if let Some(clock) = timed::clock(store, assignment, student.user_id())? {
            // Timed work is due when the student's own time ends.
            due_ms = due_ms.into_iter().chain(clock.completed_at_ms).min();
        }
        let decided_at_ms = due_ms.map(|due| due.max(published_at_ms));
        let former = decided_at_ms.and_then(|at_ms| student.former_sections.iter().find(|it| it.until_ms > at_ms));
        if let Some(former) = former {
            return Ok(former.section_ids.iter().collect());
        }
    }
    Ok(sections::ids(student).collect())
}

/// Returns true if the student has an attempt, a grade or their own extension for the assignment. An automatic score
/// for missing work doesn't count, and neither does being excused.
fn is_involved(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId, cell: Cell) -> StoreResult<bool> {
    if cell.attempts > 0 || (cell.score.is_some() && !cell.missing) {
        return Ok(true);
    }
    if assignment.overrides > 0
        && let Some(own) = store.get(tables::Overrides, (assignment.id(), user_id))?
        && own.settings.is_some_and(|settings| !settings.excused)
    {
        return Ok(true);
    }
    Ok(quiz::has_clock(assignment) && attempt::has_open_attempt(store, assignment.id(), user_id)?)
}

#[cfg(test)]
mod tests;
