//! Decides who can earn back points, and until when. `rules/resubmissions.rs` stores their work.
//!
//! A student's *window* begins when their grade is posted and their deadline has passed. From then on, new work is a
//! *resubmission*. If there is an obstacle, such as the window's end, the work becomes a late-work request first.

use lectern_grading::earn_back;
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, GradeRecord, ResubmissionRecord, SubmissionRecord};
use lectern_proto::v1::{CheckScores, CourseState, EarnBackObstacle, EarnBackRule};

use crate::access::prelude::*;
use crate::records::allowances::Book;
use crate::records::assignment::points_possible;
use crate::records::checks::checker;
use crate::records::dates::{self, EffectiveDates};
use crate::records::origin::Origin;
use crate::records::{
    audience, curves, effective_attempt, grade, late_rules, lateness, marking, policy, submission, team,
};
use crate::store::memo::{self, Memo};

/// Returns the rule by which students can earn back points on an assignment, if it has one.
pub(crate) fn rule(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<Option<EarnBackRule>> {
    let policy = policy::read(store, assignment.course_id())?.policy.unwrap_or_default();
    Ok(earn_back::of(&late_rules::settings(store, &policy, assignment)?).cloned())
}

/// The time in which one student can earn back points on one assignment.
pub(crate) struct Window {
    pub rule: EarnBackRule,
    /// The posted grade.
    pub grade: GradeRecord,
    /// The attempt that was graded before any resubmission.
    pub first_attempt: u32,
    /// When the student first saw the score of `first_attempt`.
    pub seen_at_ms: i64,
    pub until_ms: i64,
    pub begins_ms: i64,
    pub has_resubmitted: bool,
}

impl Window {
    /// Returns the student's window if it had begun by `at_ms`. It may have ended.
    pub(crate) fn begun_by(
        store: &dyn Store,
        course: &CourseRecord,
        assignment: &AssignmentRecord,
        user_id: &UserId,
        at_ms: i64,
    ) -> StoreResult<Option<Self>> {
        Ok(Self::read(store, course, assignment, user_id)?.filter(|window| window.begins_ms <= at_ms))
    }

    /// Returns `None` if there is no such rule, or if the student has no posted score for their work.
    pub(crate) fn read(
        store: &dyn Store,
        course: &CourseRecord,
        assignment: &AssignmentRecord,
        user_id: &UserId,
    ) -> StoreResult<Option<Self>> {
        let grade = store.get(tables::Grades, (assignment.id(), user_id))?;
        let Some(grade) = grade.filter(|grade| grade.posted && grade.attempt > 0) else { return Ok(None) };
        let Some(rule) = rule(store, assignment)? else { return Ok(None) };

        let dates = dates::effective(store, course, assignment, user_id)?;
        let Some(deadline_ms) = deadline_ms(store, assignment, &dates)? else { return Ok(None) };
        if dates.excused {
            return Ok(None);
        }

        // An ordinary attempt that waits for its grade must not be replaced by one that earns less.
        let Some(counted) = effective_attempt::of(store, assignment.id(), user_id)?.submission else { return Ok(None) };
        if counted.attempt != grade.attempt && counted.resubmission.is_none() {
            return Ok(None);
        }

        let has_resubmitted = counted.resubmission.is_some()
            || submission::latest(store, assignment.id(), user_id)?.is_some_and(|it| it.resubmission.is_some());
        let first = first_of(store, counted)?;
        let seen_at_ms = first.score_seen_at_ms.or(grade.posted_at_ms).unwrap_or(grade.graded_at_ms);

        let policy = policy::read(store, course.id())?.policy.unwrap_or_default();
        let end_ms = late_rules::calendar(course, &policy).add(seen_at_ms.max(deadline_ms), earn_back::seconds(&rule));
        Ok(Some(Self {
            rule,
            grade,
            first_attempt: first.attempt,
            seen_at_ms,
            until_ms: dates::deadline_after_outages(store, end_ms)?,
            begins_ms: seen_at_ms.max(deadline_ms + dates.grace_ms + 1),
            has_resubmitted,
        }))
    }

    /// Returns true if the next resubmission costs a unit. A student pays once for each assignment.
    pub(crate) fn costs_unit(&self) -> bool {
        !self.rule.allowance.is_empty() && !self.has_resubmitted
    }

    /// Returns the student's units of the rule's allowance, or `None` if the next resubmission is free.
    pub(crate) fn units_left(&self, store: &dyn Store) -> StoreResult<Option<u32>> {
        if !self.costs_unit() {
            return Ok(None);
        }

        let course_id = self.grade.course_id();
        let policy = policy::read(store, course_id)?.policy.unwrap_or_default();
        let account = Book::open(store, course_id, &policy)?.account(store, self.grade.user_id())?;
        Ok(Some(account.left(&self.rule.allowance, None).unwrap_or(0)))
    }

    /// Returns why a resubmission at `at_ms` needs the staff's permission, if it does.
    pub(crate) fn obstacle(
        &self,
        store: &dyn Store,
        assignment: &AssignmentRecord,
        at_ms: i64,
    ) -> StoreResult<Option<EarnBackObstacle>> {
        Ok(if at_ms > self.until_ms {
            Some(EarnBackObstacle::Ended)
        } else if is_typed_total(store, assignment, &self.grade)? {
            Some(EarnBackObstacle::Typed)
        } else if self.units_left(store)? == Some(0) {
            Some(EarnBackObstacle::Unpaid)
        } else {
            None
        })
    }

    /// Returns true if the student has lost points, and nothing at `at_ms` keeps them from earning some back.
    pub(crate) fn can_gain(&self, store: &dyn Store, assignment: &AssignmentRecord, at_ms: i64) -> StoreResult<bool> {
        let has_full_marks = curves::shown_raw_score(&self.grade) >= points_possible(assignment);
        Ok(!has_full_marks && self.obstacle(store, assignment, at_ms)?.is_none())
    }

    /// Raises an attempt limit of `usual` so that it allows one resubmission. 0 means no limit.
    pub(crate) fn allowed_attempts(&self, store: &dyn Store, usual: u32, at_ms: i64) -> StoreResult<u32> {
        if usual == 0 {
            return Ok(0);
        }

        let used = team::attempts_used(store, self.grade.assignment_id(), self.grade.user_id())?;
        let has_one_more = !self.has_resubmitted && at_ms <= self.until_ms;
        Ok(usual.max(used + u32::from(has_one_more)))
    }
}

/// Returns the time until which new work is an ordinary attempt, or `None` if it always is.
fn deadline_ms(store: &dyn Store, assignment: &AssignmentRecord, dates: &EffectiveDates) -> StoreResult<Option<i64>> {
    // Tests post a score within minutes. That must not end the student's time for late work.
    if grade::posts_automatically(assignment) && has_scoring_tests(store, assignment)? {
        return Ok(dates.lock_at_ms.or(dates.due_at_ms));
    }
    Ok(Some(dates.due_at_ms.unwrap_or(0)))
}

fn has_scoring_tests(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<bool> {
    let Some(tests) = checker::of(store, assignment)?.filter(|tests| !tests.removed) else { return Ok(false) };
    let scores = checker::settings(&checker::newest(store, &tests)?).scores();
    Ok(matches!(scores, CheckScores::Grade | CheckScores::Criteria))
}

/// Returns true if the score is a decision of the staff, which a better attempt must not undo: a typed 0, a final or
/// individual score, or one in the place of the rubric's or the tests'.
pub(crate) fn is_typed_total(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    grade: &GradeRecord,
) -> StoreResult<bool> {
    if Origin::of(grade) != Origin::Typed || grade.minimum.is_some() {
        return Ok(false);
    }

    let is_zero = curves::shown_raw_score(grade) == 0;
    let is_final = grade.waived_by_final || !grade.skipped_curve_ids.is_empty();
    Ok(is_zero || is_final || grade.own || assignment.rubric || has_scoring_tests(store, assignment)?)
}

/// Returns what an attempt improves on, if it is a resubmission.
pub(crate) fn resubmission(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<Option<ResubmissionRecord>> {
    if attempt < 2 {
        return Ok(None);
    }
    Ok(store.get(tables::Submissions, (assignment_id, user_id, attempt))?.and_then(|it| it.resubmission))
}

/// Returns true if the grade is for a resubmission.
pub(crate) fn is_graded_in(store: &dyn Store, assignment: &AssignmentRecord, grade: &GradeRecord) -> StoreResult<bool> {
    Ok(resubmission(store, assignment.id(), grade.user_id(), grade.attempt)?.is_some())
}

/// Returns the earlier attempt that a grade's feedback was written for, if a resubmission has kept it unchanged.
pub(crate) fn feedback_attempt(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    grade: &GradeRecord,
) -> Result<Option<u32>> {
    if grade.feedback.is_empty() {
        return Ok(None);
    }

    let user_id = grade.user_id();
    let Some(resubmission) = resubmission(store, assignment.id(), user_id, grade.attempt)? else { return Ok(None) };
    for attempt in resubmission.first_attempt..grade.attempt {
        let earlier = marking::read(store, assignment, user_id, attempt)?;
        if earlier.is_some_and(|earlier| earlier.feedback == grade.feedback) {
            return Ok(Some(attempt));
        }
    }
    Ok(None)
}

/// Returns the attempt whose lateness applies to `attempt`. That is another one only for a resubmission.
pub(crate) fn first_of(store: &dyn Store, attempt: SubmissionRecord) -> StoreResult<SubmissionRecord> {
    let Some(resubmission) = attempt.resubmission else { return Ok(attempt) };
    let user_id = submission::user_of(attempt.submitter.as_ref());
    let first = store.get(tables::Submissions, (attempt.assignment_id(), user_id, resubmission.first_attempt))?;
    Ok(first.unwrap_or(attempt))
}

/// Returns true if a student's work is late while this attempt counts.
pub(crate) fn is_work_late(store: &dyn Store, counted: Option<&SubmissionRecord>) -> StoreResult<bool> {
    Ok(match counted {
        Some(counted) if counted.resubmission.is_some() => lateness::is_late(&first_of(store, counted.clone())?),
        counted => counted.is_some_and(lateness::is_late),
    })
}

/// Returns true if any student can still earn back points on the assignment, or will be able to.
pub(crate) fn is_open_for_anybody(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
) -> Result<bool> {
    if course.state() == CourseState::Completed || rule(view.store, assignment)?.is_none() {
        return Ok(false);
    }

    let calculate = |store: &dyn Store| {
        memo::depend_on(store, Table::Courses, course.id().as_bytes());
        memo::depend_on(store, Table::Assignments, &tables::Assignments.key((course.id(), assignment.id())));
        LastEnd::find(store, course, assignment, view.now_ms)
    };
    let is_usable = |last: &LastEnd| last.is_exact || view.now_ms <= last.at_ms;
    let last = memo::remember(view.store, assignment.id().as_bytes(), is_usable, calculate)?;
    Ok(view.now_ms <= last.at_ms)
}

/// When the last window of an assignment ends. A node remembers it, because every read of a test result needs it.
struct LastEnd {
    at_ms: i64,
    /// False if other windows may end even later.
    is_exact: bool,
}

impl Memo for LastEnd {
    fn bytes(&self) -> usize {
        size_of::<Self>()
    }
}

impl LastEnd {
    /// Stops at the first student who still has time at `now_ms`.
    fn find(store: &dyn Store, course: &CourseRecord, assignment: &AssignmentRecord, now_ms: i64) -> Result<Self> {
        let mut at_ms = 0;
        for student in store.scan(tables::Enrollments, course.id(), limits::STUDENTS_COUNTED)? {
            if !enrollment::is_current_student(&student) || !audience::includes(store, assignment, student.user_id())? {
                continue;
            }

            at_ms = at_ms.max(end_ms(store, course, assignment, student.user_id())?);
            if now_ms <= at_ms {
                return Ok(Self { at_ms, is_exact: false });
            }
        }
        Ok(Self { at_ms, is_exact: true })
    }
}

/// Returns when a student's last chance ends. That is `i64::MAX` while their work waits for a posted grade.
fn end_ms(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> StoreResult<i64> {
    let dates = dates::effective(store, course, assignment, user_id)?;
    if dates.excused || deadline_ms(store, assignment, &dates)?.is_none() {
        return Ok(0);
    }
    if submission::attempts_used(store, assignment.id(), user_id)? == 0 {
        return Ok(dates.lock_at_ms.or(dates.due_at_ms).unwrap_or(0));
    }
    Ok(Window::read(store, course, assignment, user_id)?.map_or(i64::MAX, |window| window.until_ms))
}
