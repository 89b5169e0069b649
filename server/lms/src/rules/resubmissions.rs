//! Stores the work by which students earn back points, with the scores that it improves on.
//!
//! A student has one grade for an assignment, which moves to the resubmission once that is scored. So the resubmission
//! keeps the earlier scores, and follows each change to them until then.

use std::collections::BTreeSet;

use lectern_grading::points;
use lectern_proto::internal::v1::{
    AssignmentRecord, CourseRecord, ExtensionPaymentRecord, GradeRecord, ResubmissionRecord, SubmissionRecord,
};
use lectern_proto::v1::{EarnBackOffer, UpdateAssignmentRequest};

use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::earn_back::{self, Window};
use crate::records::gradebook_rows::Row;
use crate::records::{allowances, curves, grade, submission};
use crate::rules::settle::{self, Cause};
use crate::rules::waiver;

/// How a resubmission arrived.
#[derive(Clone, Copy)]
pub(crate) struct Arrival {
    at_ms: i64,
    /// Whether the staff submitted or accepted the work. It is then free, and no obstacle applies.
    is_allowed: bool,
}

impl Arrival {
    /// Returns `None` if new work is an ordinary attempt.
    pub(crate) fn of(tx: &Tx<'_, '_>, assignment: &AssignmentRecord, work: &SubmissionRecord) -> Result<Option<Self>> {
        let sender_id = submission::user_of(work.submitter.as_ref());
        let arrival = Self { at_ms: work.submitted_at_ms, is_allowed: tx.actor.user_id() != sender_id };
        Ok(arrival.window(&*tx.store, assignment, sender_id)?.map(|_| arrival))
    }

    fn window(self, store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<Option<Window>> {
        let course = store.get_shared(tables::Courses, assignment.course_id())?.unwrap_or_default();
        Window::begun_by(store, &course, assignment, user_id, self.at_ms)
    }

    /// Returns true if a team's resubmission counts for this teammate of its sender. An individual grade stays.
    pub(crate) fn includes(self, store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> Result<bool> {
        let Some(window) = self.window(store, assignment, user_id)? else { return Ok(false) };
        Ok(!window.grade.own && (self.is_allowed || window.obstacle(store, assignment, self.at_ms)?.is_none()))
    }

    /// Makes one student's copy of the work a resubmission, and charges their allowance.
    pub(crate) fn accept(
        self,
        tx: &mut Tx<'_, '_>,
        assignment: &AssignmentRecord,
        work: SubmissionRecord,
    ) -> Result<SubmissionRecord> {
        let user_id = submission::user_of(work.submitter.as_ref());
        let Some(window) = self.window(&*tx.store, assignment, user_id)? else { return Ok(work) };
        if window.costs_unit() && !self.is_allowed {
            charge(tx, assignment, user_id, &window.rule.allowance)?;
        }

        let blank = ResubmissionRecord { is_allowed: self.is_allowed, ..ResubmissionRecord::default() };
        let resubmission = Some(improving_on(&*tx.store, assignment, &window.grade, blank)?);
        let due_at_ms = Some(window.until_ms.max(self.at_ms));
        Ok(SubmissionRecord { resubmission, due_at_ms, late: false, ..work })
    }
}

fn charge(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, user_id: &UserId, allowance: &str) -> StoreResult<()> {
    let course_id = assignment.course_id();
    let assignment_id = assignment.assignment_id.clone();
    let mut stored = allowances::read(&*tx.store, course_id, user_id)?;
    stored.payments.push(ExtensionPaymentRecord { assignment_id, allowance: allowance.into(), units: 1 });
    tx.put(tables::StudentAllowances, (course_id, user_id), &stored);

    settle::late_rules_changed(tx, course_id, Some(&BTreeSet::from([user_id.to_owned()])))
}

/// Returns `record` with the scores that a student has while their grade is `earlier`.
fn improving_on(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    earlier: &GradeRecord,
    record: ResubmissionRecord,
) -> StoreResult<ResubmissionRecord> {
    let raw_score = curves::shown_raw_score(earlier);
    let out_of = earlier.points_possible;
    let scale = |score, from| points::share(score, from, out_of).unwrap_or(score);

    let graded = earn_back::resubmission(store, assignment.id(), earlier.user_id(), earlier.attempt)?;
    if let Some(graded) = graded.filter(|_| !earlier.waived_by_final) {
        return Ok(ResubmissionRecord {
            first_attempt: graded.first_attempt,
            first_score: scale(graded.first_score, graded.out_of),
            best_score: scale(graded.best_score, graded.out_of).max(raw_score),
            out_of,
            is_allowed: record.is_allowed,
            earns_nothing: graded.earns_nothing && !record.is_allowed,
        });
    }

    // A correction of the first score leaves what other resubmissions have earned.
    let is_correction = record.first_attempt == earlier.attempt;
    Ok(ResubmissionRecord {
        first_attempt: earlier.attempt,
        first_score: raw_score,
        best_score: if is_correction { scale(record.best_score, record.out_of) } else { 0 },
        out_of,
        is_allowed: record.is_allowed,
        earns_nothing: !record.is_allowed && earn_back::is_typed_total(store, assignment, earlier)?,
    })
}

/// Updates a student's attempts for a change of their grade. Call this before storing `after`, which is `None` if the
/// grade is being removed.
pub(super) fn follow_grade(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: Option<&GradeRecord>,
    after: Option<&GradeRecord>,
) -> StoreResult<()> {
    if let Some(before) = before.filter(|before| before.posted) {
        match after.filter(|after| after.posted) {
            None => stop_window(tx, assignment, before)?,
            Some(after) if after.attempt > before.attempt => start_window(tx, assignment, after)?,
            Some(_) => {}
        }
    }

    match after {
        Some(after) if after.attempt > 0 => update_earlier_scores(tx, assignment, after),
        _ => Ok(()),
    }
}

/// Notes when a newer attempt got its score, because the grade keeps the time at which it was first posted.
fn start_window(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, grade: &GradeRecord) -> StoreResult<()> {
    if earn_back::rule(&*tx.store, assignment)?.is_none() {
        return Ok(());
    }

    let key = (assignment.id(), grade.user_id(), grade.attempt);
    if let Some(graded) = tx.store.get(tables::Submissions, key)?
        && graded.resubmission.is_none()
        && graded.score_seen_at_ms.is_none()
    {
        tx.put(tables::Submissions, key, &SubmissionRecord { score_seen_at_ms: Some(tx.now_ms()), ..graded });
    }
    Ok(())
}

/// Lets the next posting start the window anew, unless it has ended. The student may then have seen the hidden tests.
fn stop_window(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, grade: &GradeRecord) -> StoreResult<()> {
    let course = tx.store.get_shared(tables::Courses, assignment.course_id())?.unwrap_or_default();
    let Some(window) = Window::read(&*tx.store, &course, assignment, grade.user_id())? else { return Ok(()) };
    let score_seen_at_ms = (tx.now_ms() > window.until_ms).then_some(window.seen_at_ms);

    let key = (assignment.id(), grade.user_id(), window.first_attempt);
    if let Some(first) = tx.store.get(tables::Submissions, key)?
        && first.score_seen_at_ms != score_seen_at_ms
    {
        tx.put(tables::Submissions, key, &SubmissionRecord { score_seen_at_ms, ..first });
    }
    Ok(())
}

/// Copies a grade to the resubmissions that came after its attempt.
fn update_earlier_scores(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, grade: &GradeRecord) -> StoreResult<()> {
    let user_id = grade.user_id();
    if Row::read(&*tx.store, assignment.course_id(), user_id)?.cell(assignment.number).attempts <= grade.attempt {
        return Ok(());
    }

    let prefix = (assignment.id(), user_id);
    let graded = tables::Submissions.key((assignment.id(), user_id, grade.attempt));
    let later =
        tx.store.records(tables::Submissions, prefix, Some(&graded), Order::Ascending, limits::ATTEMPTS_SCANNED)?;
    for (_, attempt) in later {
        let Some(stored) = attempt.resubmission else { continue };
        let updated = improving_on(&*tx.store, assignment, grade, stored)?;
        if updated != stored {
            let key = (assignment.id(), user_id, attempt.attempt);
            tx.put(tables::Submissions, key, &SubmissionRecord { resubmission: Some(updated), ..attempt });
        }
    }
    Ok(())
}

/// Tells the calling student what they can earn back. Returns `None` if new work would be an ordinary attempt.
pub(crate) fn offer(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
) -> Result<Option<EarnBackOffer>> {
    let window = Window::begun_by(view.store, course, assignment, view.actor.user_id(), view.now_ms)?;
    let Some(window) = window else { return Ok(None) };

    let mut offer = EarnBackOffer { until_ms: window.until_ms, ..EarnBackOffer::default() };
    if let Some(obstacle) = window.obstacle(view.store, assignment, view.now_ms)? {
        offer.set_obstacle(obstacle);
        return Ok(Some(offer));
    }

    offer.units_left = window.units_left(view.store)?;
    offer.highest_score = highest_score(view, course, assignment, &window)?;
    Ok(Some(offer))
}

/// Returns the score that a resubmission with full marks would give.
fn highest_score(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    window: &Window,
) -> Result<i64> {
    let posted = &window.grade;
    let possible = points_possible(assignment);
    let earlier = improving_on(view.store, assignment, posted, ResubmissionRecord::default())?;
    let percent = if earlier.earns_nothing { 0 } else { window.rule.percent };
    let credited = lectern_grading::earn_back::credited(earlier.first_score, earlier.best_score.max(possible), percent);

    // Price it as the first attempt, which has the same late penalty. `Cause::Undo` ignores a frozen score.
    let probe = GradeRecord {
        user_id: posted.user_id.clone(),
        grader_user_id: posted.user_id.clone(),
        attempt: earlier.first_attempt,
        raw_score: Some(credited),
        late_waived: waiver::is_stored(view.store, assignment, posted.user_id(), earlier.first_attempt)?,
        ..GradeRecord::default()
    };
    let derived = settle::derived(view, course, assignment, probe, Cause::Undo)?;
    Ok(derived.as_ref().map_or(0, grade::score).max(grade::score(posted)))
}

/// Refuses new points that a typed score for a resubmission wouldn't follow. The earlier score always keeps its share.
pub(crate) fn check_new_points(
    store: &dyn Store,
    before: &AssignmentRecord,
    after: &AssignmentRecord,
    request: &UpdateAssignmentRequest,
) -> Result<()> {
    let former = points_possible(before);
    if request.scale_scores || former == 0 || former == points_possible(after) {
        return Ok(());
    }

    paging::each(store, tables::Grades, after.id(), limits::STUDENTS_COUNTED, |stored| {
        if grade::is_typed(after, &stored) && earn_back::is_graded_in(store, after, &stored)? {
            return refuse(because::resubmissions_need_scaling(&after.slug));
        }
        Ok(())
    })
}
