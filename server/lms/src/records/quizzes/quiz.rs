//! Reads a quiz's settings and question pools, and determines when the quiz is closed.

use std::sync::Arc;

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, ItemRecord, QuizRecord};
use lectern_proto::v1::{self, CourseState, ItemPool, RegradeRule, ResultsWhen, SubmissionType};

use crate::access::actor::CourseAccess;
use crate::access::context::View;
use crate::records::quizzes::{attempt, bank};
use crate::records::{assignment, dates, extension, timed};
use crate::store::memo::{self, Memo};
use crate::store::phrases::because;
use crate::store::prelude::*;
use crate::store::refusal::{Result, refuse};
use crate::store::tables::Table;
use crate::store::{Store, StoreExt, StoreResult, limits, paging, tables};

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
    let quiz: Option<Arc<QuizRecord>> = store.get_shared(tables::Quizzes, (assignment.course_id(), assignment.id()))?;
    Ok(quiz.and_then(|quiz| Some(quiz.settings.as_ref()?.time_limit_seconds)))
}

/// Returns whether an assignment is a quiz.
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

/// Caches a course's question bank while questions are drawn for a quiz's pools. The bank is read at most once, even if
/// several pools need all of it. Speed matters here, because a whole class starts an exam within a minute.
pub(crate) struct Bank<'a> {
    pub(crate) store: &'a dyn Store,
    pub(crate) course_id: &'a CourseId,
    pub(crate) all: Option<Vec<ItemRecord>>,
}

impl<'a> Bank<'a> {
    pub(crate) fn new(store: &'a dyn Store, course_id: &'a CourseId) -> Self {
        Self { store, course_id, all: None }
    }

    /// Returns the questions that a pool can currently draw from.
    pub(crate) fn in_pool(&mut self, pool: &ItemPool) -> Result<Vec<ItemRecord>> {
        let mut items = Vec::new();
        if pool.items.is_empty() {
            items.extend(self.all()?.iter().filter(|item| matches_pool(pool, item)).cloned());
        } else {
            for number in &pool.items {
                items.extend(bank::read(self.store, self.course_id, *number)?.filter(|item| matches_pool(pool, item)));
            }
        }
        Ok(items)
    }

    pub(crate) fn all(&mut self) -> Result<&[ItemRecord]> {
        if self.all.is_none() {
            let mut all = Vec::new();
            let course = self.course_id;
            paging::each(self.store, tables::Items, course, limits::ITEMS_PER_COURSE, |item| {
                all.push(item);
                Ok(())
            })?;
            self.all = Some(all);
        }
        Ok(self.all.as_deref().unwrap_or_default())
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
