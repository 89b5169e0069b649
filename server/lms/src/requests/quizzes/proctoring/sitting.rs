//! Finds the latest sitting of a quiz or exam.
//!
//! Sittings aren't stored. A new one begins with a student's opening date, as when a section has its own day. Within the
//! same dates, a new one begins when a student starts after everybody else's time is up.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, EnrollmentRecord, QuizAttemptRecord};

use crate::access::prelude::*;
use crate::records::quizzes::attempt;
use crate::records::{audience, dates, extension};

/// The time limit of an attempt, even if the student finished early. Extra time isn't included, because it would join
/// one sitting to the next.
struct Slot {
    starts_ms: i64,
    ends_ms: i64,
}

impl Slot {
    fn of(attempt: &QuizAttemptRecord) -> Self {
        let ends_ms = match attempt.time_limit_seconds {
            0 => i64::MAX,
            seconds => attempt.started_at_ms + i64::from(seconds) * 1000,
        };
        Self { starts_ms: attempt.started_at_ms, ends_ms }
    }
}

/// Returns when the latest sitting of `students` began, or `None` if they have had none.
pub(super) fn latest_began_ms(
    view: &View<'_>,
    course: &CourseRecord,
    quiz: &AssignmentRecord,
    students: &[EnrollmentRecord],
) -> Result<Option<i64>> {
    let mut opened_ms = None;
    let mut slots = Vec::new();
    for student in students {
        let user_id = student.user_id();
        slots.extend(slot(view.store, quiz, user_id)?);

        if audience::includes(view.store, quiz, user_id)? && !extension::in_effect(view.store, quiz, user_id)?.excused {
            let opens_ms = dates::effective(view.store, course, quiz, user_id)?.unlock_at_ms;
            opened_ms = opened_ms.max(opens_ms.filter(|opens_ms| *opens_ms <= view.now_ms));
        }
    }
    Ok(opened_ms.max(first_start_after_last_gap(slots)))
}

/// Returns true if an attempt belongs to a sitting before the one that began at `began_ms`.
pub(super) fn is_before(attempt: &QuizAttemptRecord, began_ms: i64) -> bool {
    let mut ended_ms = attempt.completed_at_ms.unwrap_or(i64::MAX);
    if attempt.continuation.is_none() {
        ended_ms = ended_ms.min(Slot::of(attempt).ends_ms);
    }
    attempt.started_at_ms < began_ms && ended_ms <= began_ms
}

/// Returns the slot of a student's latest attempt. A reopened attempt keeps its original slot, because continuing it
/// neither begins a sitting nor joins two.
fn slot(store: &dyn Store, quiz: &AssignmentRecord, user_id: &UserId) -> StoreResult<Option<Slot>> {
    let Some(mut original) = attempt::latest(store, quiz.id(), user_id)? else { return Ok(None) };
    while original.continuation.is_some()
        && let Some(continued) = store.get(tables::QuizAttempts, (quiz.id(), user_id, original.attempt - 1))?
    {
        original = continued;
    }
    Ok(Some(Slot::of(&original)))
}

fn first_start_after_last_gap(mut slots: Vec<Slot>) -> Option<i64> {
    slots.sort_unstable_by_key(|slot| slot.starts_ms);

    let mut began_ms = None;
    let mut busy_until_ms = i64::MIN;
    for slot in slots {
        if slot.starts_ms > busy_until_ms {
            began_ms = Some(slot.starts_ms);
        }
        busy_until_ms = busy_until_ms.max(slot.ends_ms);
    }
    began_ms
}
