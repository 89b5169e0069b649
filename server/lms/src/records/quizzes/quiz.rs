//! Reads a quiz's settings and question pools, and determines when the quiz is closed.

use std::sync::Arc;

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, ItemRecord, QuizRecord};
use lectern_proto::v1::{self, CourseState, ItemPool, QuizEntry, RegradeRule, ResultsWhen, SubmissionType};
use prost::Message;

use crate::access::prelude::*;
use crate::records::quizzes::{attempt, bank};
use crate::records::{assignment, dates, extension, timed};
use crate::store::memo::{self, Memo};

/// Looks up a quiz by name. Refuses if the caller can't see the assignment, or if it isn't a quiz.
pub(crate) fn open(store: &dyn Store, access: &CourseAccess, name: &str) -> Result<AssignmentRecord> {
    let assignment = assignment::open(store, access, name)?;
    if is_quiz(&assignment) {
        return Ok(assignment);
    }
    if timed::is_timed(&assignment) {
        return refuse(because::timed_is_not_a_quiz(&assignment.slug));
    }
    refuse(because::not_a_quiz(&assignment.slug))
}

/// Looks up a quiz or a timed assignment by name.
pub(crate) fn open_with_clock(store: &dyn Store, access: &CourseAccess, name: &str) -> Result<AssignmentRecord> {
    let assignment = assignment::open(store, access, name)?;
    if has_clock(&assignment) {
        return Ok(assignment);
    }
    refuse(because::not_a_quiz(&assignment.slug))
}

/// Returns true if students start the assignment, because it is a quiz or is timed.
pub(crate) fn has_clock(assignment: &AssignmentRecord) -> bool {
    is_quiz(assignment) || timed::is_timed(assignment)
}

/// Returns the time limit of a quiz or timed assignment, where 0 means none. Returns `None` if a quiz isn't set up yet.
pub(crate) fn time_limit_seconds(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<Option<u32>> {
    if timed::is_timed(assignment) {
        return Ok(assignment.settings.as_ref().map(|settings| settings.time_limit_seconds));
    }

    // Every saved answer asks for this.
    Ok(read_shared(store, assignment)?.and_then(|quiz| Some(quiz.settings.as_ref()?.time_limit_seconds)))
}

pub(crate) fn is_quiz(assignment: &AssignmentRecord) -> bool {
    let settings = assignment.settings.as_ref();
    settings.is_some_and(|settings| settings.submission_types().any(|kind| kind == SubmissionType::Quiz))
}

/// Returns true if the assignment is a quiz whose scores aren't shown immediately after an attempt.
pub(crate) fn hides_scores(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<bool> {
    if !is_quiz(assignment) {
        return Ok(false);
    }
    let settings = read(store, assignment)?.and_then(|quiz| quiz.settings);
    Ok(settings.is_some_and(|settings| settings.scores() != ResultsWhen::AfterAttempt))
}

/// Returns a quiz's questions and settings, or `None` if they haven't been set yet.
pub(crate) fn read(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<Option<QuizRecord>> {
    store.get(tables::Quizzes, (assignment.course_id(), assignment.id()))
}

/// Like [`read`], but a node decodes the record only once for a whole exam hall.
pub(crate) fn read_shared(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<Option<Arc<QuizRecord>>> {
    store.get_shared(tables::Quizzes, (assignment.course_id(), assignment.id()))
}

/// The numbers of the questions that each of a quiz's entries can draw from. A single question's entry has none.
pub(crate) struct Pools(pub Vec<Vec<u32>>);

impl Memo for Pools {
    fn bytes(&self) -> usize {
        self.0.iter().map(|numbers| size_of::<Vec<u32>>() + size_of_val(numbers.as_slice())).sum()
    }
}

impl Pools {
    /// Reads only the question bank. A node remembers the result, because a whole class starts an exam at once.
    pub(crate) fn of(store: &dyn Store, course_id: &CourseId, entries: &[QuizEntry]) -> Result<Arc<Self>> {
        let mut key = course_id.as_bytes().to_vec();
        key.extend(entries.iter().flat_map(Message::encode_length_delimited_to_vec));
        memo::remember(store, &key, |_| true, |store| Self::read(store, course_id, entries))
    }

    fn read(store: &dyn Store, course_id: &CourseId, entries: &[QuizEntry]) -> Result<Self> {
        let searches_bank = entries.iter().filter_map(|entry| entry.pool.as_ref()).any(|pool| pool.items.is_empty());
        let all = if searches_bank { bank::all(store, course_id)? } else { Vec::new() };

        let mut pools = Vec::new();
        for entry in entries {
            let mut numbers = Vec::new();
            match &entry.pool {
                None => {}
                Some(pool) if pool.items.is_empty() => {
                    numbers.extend(all.iter().filter(|item| matches_pool(pool, item)).map(|item| item.number));
                }
                Some(pool) => {
                    for &number in &pool.items {
                        if bank::read(store, course_id, number)?.is_some_and(|item| matches_pool(pool, &item)) {
                            numbers.push(number);
                        }
                    }
                }
            }
            pools.push(numbers);
        }
        Ok(Self(pools))
    }
}

fn matches_pool(pool: &ItemPool, item: &ItemRecord) -> bool {
    !item.archived && bank::is_in_pool(item, pool)
}

/// Returns whether the quiz is closed for every student.
///
/// This is the case once the quiz's closing date and all extended closing dates have passed, and no attempt is in
/// progress. A quiz in a completed course is always closed, since nobody can start or answer the quiz.
pub(crate) fn is_closed_for_all(view: &View<'_>, course: &CourseRecord, assignment: &AssignmentRecord) -> Result<bool> {
    if course.state() == CourseState::Completed {
        return Ok(true);
    }
    let default_dates = dates::with_override(view.store, course, assignment, &v1::OverrideSettings::default())?;
    if !default_dates.is_past_lock(view.now_ms) {
        return Ok(false);
    }
    // Each attempt that ends asks this, so only the last one should read all extensions.
    if !attempt::has_no_open_attempts(view.store, assignment.id())? {
        return Ok(false);
    }

    let calculate = |store: &dyn Store| -> Result<LastClosing> {
        memo::depend_on(store, Table::Courses, course.id().as_bytes());
        memo::depend_on(store, Table::Assignments, &tables::Assignments.key((course.id(), assignment.id())));
        Ok(LastClosing(last_closes_at_ms(store, course, assignment)?))
    };
    let last = memo::remember(view.store, assignment.id().as_bytes(), |_| true, calculate)?;
    Ok(view.now_ms > last.0)
}

/// A result of [`last_closes_at_ms`]. A node remembers it, because every read of a result needs it.
struct LastClosing(i64);

impl Memo for LastClosing {
    fn bytes(&self) -> usize {
        size_of::<Self>()
    }
}

/// Returns the latest closing date of any student, or `i64::MAX` if somebody has none. Reads all extensions.
pub(crate) fn last_closes_at_ms(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
) -> Result<i64> {
    let usual = v1::OverrideSettings::default();
    let extensions = extension::of_assignment(store, assignment)?;

    let mut last_ms = 0;
    for overrides in extensions.values().chain([&usual]) {
        let closes_at_ms = dates::with_override(store, course, assignment, overrides)?.lock_at_ms;
        last_ms = closes_at_ms.unwrap_or(i64::MAX).max(last_ms);
    }
    Ok(last_ms)
}

/// Returns the active regrades for the given question number.
pub(crate) fn regrades_of(quiz: &QuizRecord, item: u32) -> Vec<&v1::ItemRegrade> {
    quiz.regrades.iter().filter(|it| it.item == item && it.rule() != RegradeRule::None).collect()
}
