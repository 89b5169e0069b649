//! The attempt that counts: the one that is graded, and that gradebook and late policy use.
//!
//! The latest attempt in time counts; if none was in time, the latest. So a late attempt never replaces one that was in
//! time automatically: both are kept, and the student can choose. A choice stands until the student chooses again or
//! submits in time. After closing or posting, only staff can choose (`attempt_lock.rs`).
//!
//! The latest is the one submitted last, and not the one that arrived last: an upload declared before newer work does
//! not replace it. Neither does an older attempt that becomes timely only because the due date moved.
//!
//! Only differences from "the latest counts" are stored ([`Table::Counted`]).

use lectern_proto::internal::v1::{AssignmentRecord, CountedRecord, SubmissionRecord, Words};
use lectern_proto::v1::{Counted, CountsBecause};

use crate::access::actor::CourseAccess;
use crate::access::context::View;
use crate::records::checks::best;
use crate::records::quizzes::{quiz, results};
use crate::records::{grade, lateness, submission};
use crate::store::keys::{key2, key3};
use crate::store::refusal::Result;
use crate::store::words::trail;
use crate::store::{Order, Store, StoreExt, StoreResult, limits, tables};

/// A student's attempts at an assignment.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct EffectiveAttempt {
    /// The one that counts; none where nothing was handed in.
    pub submission: Option<SubmissionRecord>,
    /// Which one that is, and why.
    pub counted: Counted,
    /// The number of attempts.
    pub attempts: u32,
}

/// Returns how a student's attempts at an assignment stand.
pub fn of(store: &dyn Store, assignment_id: &str, user_id: &str) -> StoreResult<EffectiveAttempt> {
    let Some(latest) = submission::latest(store, assignment_id, user_id)? else {
        return Ok(EffectiveAttempt::default());
    };
    let attempts = latest.attempt;
    let record = store.record(tables::Counted, &key2(assignment_id, user_id))?;
    let chosen_by = record.as_ref().map_or(0, |record| record.chosen_by);
    let (submission, because, chosen_at_ms) = match record {
        None => (Some(latest), CountsBecause::Latest, None),
        Some(CountedRecord { attempt, chosen_at_ms, kept, .. }) => {
            let submission = store.record(tables::Submissions, &key3(assignment_id, user_id, attempt))?;
            let because = match (kept, chosen_at_ms) {
                (true, _) => CountsBecause::Kept,
                (false, Some(_)) => CountsBecause::Chosen,
                (false, None) => submission.as_ref().map(why_by_rule).unwrap_or_default(),
            };
            (submission, because, chosen_at_ms)
        }
    };
    let attempt = submission.as_ref().map_or(0, |submission| submission.attempt);
    let counted = Counted { attempt, because: because.into(), chosen_at_ms, chosen_by, locked: false };
    Ok(EffectiveAttempt { submission, counted, attempts })
}

/// The same as the caller may know it. Which attempt at a quiz counts tells which was better: a student who may know
/// neither scores nor the grade reads the latest, and of none that it counts.
pub(crate) fn as_shown(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    user_id: &str,
) -> Result<EffectiveAttempt> {
    let all = of(view.store, &assignment.assignment_id, user_id)?;
    if access.is_staff() || all.attempts < 2 || !quiz::is_quiz(assignment) {
        return Ok(all);
    }
    let grade = grade::grade(view.store, &assignment.assignment_id, user_id)?;
    let is_posted = grade.is_some_and(|grade| grade.posted);
    if is_posted || results::are_scores_shown(view, &access.course, assignment, user_id)? {
        return Ok(all);
    }
    let submission = submission::latest(view.store, &assignment.assignment_id, user_id)?;
    Ok(EffectiveAttempt { submission, counted: Counted::default(), ..all })
}

/// Returns the attempt that counts; 0 where nothing was handed in.
pub(crate) fn attempt(store: &dyn Store, assignment_id: &str, user_id: &str) -> StoreResult<u32> {
    Ok(of(store, assignment_id, user_id)?.counted.attempt)
}

/// Returns what puts one attempt before another: that it came in time, and then that it was handed in later.
pub(crate) fn rank(submission: &SubmissionRecord) -> (bool, i64, u32) {
    (!lateness::is_late(submission), submission.submitted_at_ms, submission.attempt)
}

/// Returns why an attempt counts that nobody has chosen.
pub(crate) fn why_by_rule(submission: &SubmissionRecord) -> CountsBecause {
    if lateness::is_late(submission) { CountsBecause::Latest } else { CountsBecause::OnTime }
}

/// Returns whether something is stored of what counts: it is not simply the latest to arrive.
pub(crate) fn is_stored(standing: &EffectiveAttempt) -> bool {
    standing.counted.attempt != standing.attempts || standing.counted.chosen_at_ms.is_some()
}

/// Returns what is stored where nobody has chosen: the attempt with the best result where that counts, and otherwise the one
/// that goes before all others, unless it is the latest to arrive. Of very many only the latest are looked at, and what counts `now`. What was handed in before `since_ms`
/// takes no place of that.
pub(crate) fn by_rule(
    store: &dyn Store,
    assignment_id: &str,
    user_id: &str,
    now: &EffectiveAttempt,
    since_ms: i64,
) -> StoreResult<Option<CountedRecord>> {
    if let Some(attempt) = best::attempt(store, assignment_id, user_id)? {
        let kept = CountedRecord { attempt, kept: true, ..CountedRecord::default() };
        return Ok((attempt != now.attempts).then_some(kept));
    }
    let mut first = now.submission.as_ref().map(rank).unwrap_or_default();
    let (prefix, mut after) = (key2(assignment_id, user_id), None::<Vec<u8>>);
    for _ in 0..limits::ATTEMPTS_JUDGED {
        // One at a time: each may carry a long text, and mostly the first will do.
        let mut next = store.records(tables::Submissions, &prefix, after.as_deref(), Order::Descending, 1)?;
        let Some((key, submission)): Option<(_, SubmissionRecord)> = next.pop() else { break };
        if submission.submitted_at_ms >= since_ms {
            first = first.max(rank(&submission));
        }
        let (in_time, at_ms, _) = first;
        // Whatever had arrived before this one was handed in before the first of all.
        if in_time && submission.stamped_at_ms <= at_ms {
            break;
        }
        after = Some(key);
    }
    let (_, _, attempt) = first;
    Ok((attempt != now.attempts).then(|| CountedRecord { attempt, ..CountedRecord::default() }))
}

/// For the audit trail.
pub(crate) fn in_words(counted: &Counted) -> Words {
    let counts = match counted.because() {
        CountsBecause::Chosen => trail::chosen_counts,
        CountsBecause::OnTime => trail::on_time_counts,
        CountsBecause::Kept => trail::kept_counts,
        CountsBecause::Latest | CountsBecause::Unspecified => trail::latest_counts,
    };
    counts(&counted.attempt)
}

#[cfg(test)]
#[path = "effective_attempt_tests.rs"]
mod tests;
