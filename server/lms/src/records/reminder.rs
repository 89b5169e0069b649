//! Whom the staff's reminders concern. An assignment stores only when they were sent, whatever the size of the class.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, EnrollmentRecord, ReminderRecord};
use lectern_proto::v1::{EnrollmentState, EnrollmentType};

use crate::access::prelude::*;
use crate::records::admission::Admissions;
use crate::records::gradebook_rows::Row;
use crate::records::quizzes::attempt;
use crate::records::{dates, grade, late_work};

/// Returns when a member was last reminded. Returns `None` if they couldn't submit then, or no longer need to.
pub(crate) fn latest_at_ms(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    member: &EnrollmentRecord,
) -> Result<Option<i64>> {
    let Some(at_ms) = unanswered_at_ms(store, course, assignment, &assignment.reminders, member)? else {
        return Ok(None);
    };
    let mut admissions = Admissions::open(store, assignment)?;
    Ok(is_admitted(store, admissions.as_mut(), member)?.then_some(at_ms))
}

/// Counts the students who would get one of these reminders.
pub(crate) fn count_recipients(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    reminders: &[ReminderRecord],
) -> Result<u32> {
    let mut admissions = Admissions::open(store, assignment)?;
    let mut count = 0;
    for member in enrollment::of_course(store, course.id())? {
        if unanswered_at_ms(store, course, assignment, reminders, &member)?.is_some()
            && is_admitted(store, admissions.as_mut(), &member)?
        {
            count += 1;
        }
    }
    Ok(count)
}

fn is_admitted(store: &dyn Store, admissions: Option<&mut Admissions<'_>>, member: &EnrollmentRecord) -> Result<bool> {
    let Some(admissions) = admissions else { return Ok(true) };
    Ok(admissions.of(store, member.user_id())?.admitted)
}

/// Returns the time of a student's latest reminder, if the assignment was open to them and they have sent no work.
fn unanswered_at_ms(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    reminders: &[ReminderRecord],
    member: &EnrollmentRecord,
) -> Result<Option<i64>> {
    let theirs = reminders.iter().filter(|it| it.section_id.is_empty() || sections::contains(member, &it.section_id));
    let Some(at_ms) = theirs.map(|it| it.at_ms).max() else { return Ok(None) };
    let is_student = member.r#type() == EnrollmentType::Student && member.state() == EnrollmentState::Active;
    if !is_student || member.created_at_ms > at_ms {
        return Ok(None);
    }

    let dates = dates::effective(store, course, assignment, member.user_id())?;
    if dates.excused || !dates.is_unlocked(at_ms) || dates.is_past_lock(at_ms) {
        return Ok(None);
    }

    // A score for missing work is no reason to skip a student who can still submit late.
    let cell = Row::read(store, course.id(), member.user_id())?.cell(assignment.number);
    let is_graded =
        grade::grade(store, assignment.id(), member.user_id())?.is_some_and(|it| it.posted && !it.automatic);
    let has_work = cell.attempts > 0
        || is_graded
        || attempt::has_open_attempt(store, assignment.id(), member.user_id())?
        || late_work::pending_assignment_ids(store, course.id(), member.user_id())?.contains(&assignment.assignment_id);
    Ok((!has_work).then_some(at_ms))
}
