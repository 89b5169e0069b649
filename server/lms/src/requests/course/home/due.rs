//! The home's list of due work.

use std::ops::RangeInclusive;

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::assignment::{self, points_possible};
use crate::records::course_totals::Ledger;
use crate::records::dates::{self, EffectiveDates};
use crate::records::earn_back::Window;
use crate::records::quizzes::{attempt, quiz};
use crate::records::{attempt_lock, submission};
use crate::requests::checks::summary;
use crate::requests::coursework::drafts;

const MAX_DUE: usize = 20;

/// An assignment that may be due, with the facts that decide it.
pub(super) struct Candidate {
    pub assignment: AssignmentRecord,
    dates: EffectiveDates,
    /// The posted score.
    score: Option<i64>,
    is_submitted: bool,
    is_under_way: bool,
    has_pending_late_work: bool,
    /// When the caller can earn back points. `None` once they have resubmitted.
    earn_back_ms: Option<RangeInclusive<i64>>,
}

impl Candidate {
    /// Reads the caller's state in an assignment. Returns `None` if the assignment isn't due, and won't become due.
    pub(super) fn read(
        view: &View<'_>,
        access: &CourseAccess,
        ledger: &Ledger,
        assignment: AssignmentRecord,
        score: Option<i64>,
        has_pending_late_work: bool,
    ) -> Result<Option<Self>> {
        let (id, user_id) = (assignment.id(), view.actor.user_id());
        let may_earn_back = score.is_some() && ledger.allows_earning_back(&assignment);
        let candidate = Self {
            dates: dates::effective(view.store, &access.course, &assignment, user_id)?,
            score,
            is_submitted: submission::attempts_used(view.store, id, user_id)? > 0,
            is_under_way: quiz::has_clock(&assignment) && attempt::has_open_attempt(view.store, id, user_id)?,
            has_pending_late_work,
            earn_back_ms: if may_earn_back { earn_back_period(view, access, &assignment)? } else { None },
            assignment,
        };
        Ok((candidate.is_due(view.now_ms) || candidate.earn_back_ms.is_some()).then_some(candidate))
    }

    fn earn_back_until_ms(&self, now_ms: i64) -> Option<i64> {
        self.earn_back_ms.as_ref().filter(|period| period.contains(&now_ms)).map(|period| *period.end())
    }

    /// Returns true if the caller isn't excused from the assignment, and:
    ///
    /// * it is due in the future,
    /// * the caller can earn back points on it,
    /// * it is a quiz or timed assignment that the caller is currently taking, or
    /// * it still accepts submissions and the caller hasn't submitted.
    ///
    /// An assignment with a pending late-work request stays listed after the assignment closes.
    fn is_due(&self, now_ms: i64) -> bool {
        let Some(settings) = self.assignment.settings.as_ref().filter(|_| !self.dates.excused) else { return false };
        let is_upcoming = self.is_under_way || self.dates.due_at_ms.is_some_and(|due_at_ms| due_at_ms >= now_ms);
        let is_closed = self.dates.is_past_lock(now_ms) && !self.has_pending_late_work;
        let can_earn_back = self.earn_back_until_ms(now_ms).is_some();
        is_upcoming || can_earn_back || (!is_closed && !self.is_submitted && dates::takes_submissions(settings))
    }

    fn to_item(&self, view: &View<'_>, access: &CourseAccess) -> Result<v1::DueItem> {
        let Self { assignment, dates, .. } = self;
        let (id, user_id) = (assignment.id(), view.actor.user_id());
        let uploading = submission::is_uploading(view, id, user_id)?;
        let is_overdue = assignment.settings.as_ref().is_some_and(|settings| dates.is_missing(settings, view.now_ms));
        let is_settled = self.is_submitted
            && (attempt_lock::holds_all(view.store, assignment, user_id)?
                || attempt_lock::is_out_of_attempts(view.store, assignment, user_id, dates)?);
        let summary = if self.is_submitted { summary::of_caller(view, &access.course.slug, assignment)? } else { None };
        let (tests, tests_unscored) = v1::TestSummary::split(summary);

        Ok(v1::DueItem {
            is_settled,
            assignment_id: id.into(),
            unlock_at_ms: dates.unlock_at_ms,
            points_possible: points_possible(assignment),
            course_slug: access.course.slug.clone(),
            assignment_slug: assignment.slug.clone(),
            title: assignment::title(assignment).into(),
            due_at_ms: dates.due_at_ms,
            lock_at_ms: dates.lock_at_ms,
            submitted: self.is_submitted,
            missing: is_overdue && !self.is_submitted && !uploading && !self.is_under_way,
            has_draft: drafts::has_any(view.store, id, user_id)?,
            uploading,
            score: self.score,
            under_way: self.is_under_way,
            late_work_waits: self.has_pending_late_work,
            tests,
            tests_unscored,
            earn_back_until_ms: self.earn_back_until_ms(view.now_ms),
        })
    }
}

fn earn_back_period(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
) -> Result<Option<RangeInclusive<i64>>> {
    let Some(window) = Window::read(view.store, &access.course, assignment, view.actor.user_id())? else {
        return Ok(None);
    };
    let is_worthwhile = !window.has_resubmitted && window.can_gain(view.store, assignment, view.now_ms)?;
    Ok(is_worthwhile.then_some(window.begins_ms..=window.until_ms))
}

/// Returns the work that is due soonest. Work without a due date is sorted by its closing date, and work with neither
/// comes last.
pub(super) fn soonest(view: &View<'_>, mut all: Vec<(&CourseAccess, &Candidate)>) -> Result<Vec<v1::DueItem>> {
    all.retain(|(_, candidate)| candidate.is_due(view.now_ms));
    all.sort_by_key(|(_, candidate)| {
        let own_date = candidate.dates.due_at_ms.or(candidate.dates.lock_at_ms);
        candidate.earn_back_until_ms(view.now_ms).or(own_date).unwrap_or(i64::MAX)
    });
    all.into_iter().take(MAX_DUE).map(|(access, candidate)| candidate.to_item(view, access)).collect()
}
