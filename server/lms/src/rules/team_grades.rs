//! Grades a student together with the teammates who share the grade.
//!
//! Members' grades can differ, for example after a late penalty. Teammates therefore get only what the grader changed: feedback
//! leaves their scores alone, and a higher score lowers none of them.

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord, Words};
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::{anonymous, curves, grade, team};
use crate::rules::settle::Cause;
use crate::rules::typed_score::{Meaning, TypedScore};
use crate::rules::{feedback, grading, settle, waiver};

/// A grade for a student and, unless the request says otherwise, for their team.
pub(crate) struct TeamGrade<'a> {
    pub(crate) access: &'a CourseAccess,
    pub(crate) assignment: &'a AssignmentRecord,
    pub(crate) request: &'a v1::SetGradeRequest,
    /// Replaces the reason in the request.
    pub(crate) reason: Option<&'a Words>,
    /// The most that a teammate may get after their own late deduction.
    pub(crate) limit: Option<i64>,
    pub(crate) meaning: Meaning,
}

/// The grades that [`TeamGrade::set`] has stored.
pub(crate) struct SavedGrades {
    pub(crate) student: GradeRecord,
    /// Only those of the teammates whom the grader may see.
    pub(crate) teammates: Vec<GradeRecord>,
}

/// How a grader raised a team's score.
#[derive(Clone, Copy)]
enum Raise {
    /// The raw score is at least as high as before.
    Score,
    /// The raw score is lower, but a new waiver of the late deduction makes up for that.
    Waiver,
}

impl Raise {
    /// Returns `None` if `request` lowers the score of `before`.
    fn of(request: &v1::SetGradeRequest, before: &GradeRecord) -> Option<Self> {
        let adds_waiver = request.waive_late && !before.late_waived;
        if request.score >= before.entered_score {
            Some(Self::Score)
        } else if adds_waiver && request.score >= grade::score(before) {
            Some(Self::Waiver)
        } else {
            None
        }
    }

    /// Returns the lowest raw score that doesn't lower a teammate's grade.
    fn floor(self, theirs: &GradeRecord) -> i64 {
        match self {
            Self::Score => theirs.entered_score,
            Self::Waiver => grade::score(theirs),
        }
    }
}

impl TeamGrade<'_> {
    /// Stores the grades of the student and their teammates.
    pub(crate) fn set(&self, tx: &mut Tx<'_, '_>, student: &v1::PersonRef) -> Result<SavedGrades> {
        let Self { access, assignment, request, reason, meaning, .. } = *self;
        let before = grade::grade(&*tx.store, assignment.id(), student.user_id())?;
        // A waiver can make another attempt count for the student, so find the team first.
        let teammate_ids = team::graded_with(&*tx.store, assignment, student.user_id(), request.attempt)?;
        let record = grading::set_one_grade(tx, access, assignment, student, request, reason, meaning)?;
        let mut saved = SavedGrades { student: record, teammates: Vec::new() };
        if request.only_this_student {
            return Ok(saved);
        }

        let shared = before.filter(|before| !before.own && before.attempt == request.attempt);
        let is_repeated = |shared| feedback::is_alone(shared, request) || waiver::is_alone(shared, request);
        let is_new_score = meaning == Meaning::Exact && !shared.as_ref().is_some_and(is_repeated);
        let meaning = if is_new_score { Meaning::Shared } else { meaning };

        for user_id in teammate_ids {
            let Some(request) = self.request_for(tx, &user_id, shared.as_ref(), &saved.student)? else { continue };
            let teammate = teammate(&tx.view(), assignment, &user_id)?;
            let theirs = grading::set_one_grade(tx, access, assignment, &teammate, &request, reason, meaning)?;
            if access.sees_user(&*tx.store, &user_id)? {
                saved.teammates.push(theirs);
            }
        }
        Ok(saved)
    }

    /// Returns the request that grades a teammate, or `None` if there is nothing to pass on. `shared` is the grade that
    /// the grader edited, if it was the team's grade for the same attempt, and `saved` has replaced it.
    fn request_for(
        &self,
        tx: &Tx<'_, '_>,
        user_id: &UserId,
        shared: Option<&GradeRecord>,
        saved: &GradeRecord,
    ) -> Result<Option<v1::SetGradeRequest>> {
        let theirs = grade::grade(&*tx.store, self.assignment.id(), user_id)?;
        let base_revision = theirs.as_ref().map_or(0, |theirs| theirs.revision);
        let mut request = v1::SetGradeRequest { base_revision, ..self.request.clone() };

        let mut raise = None;
        let mut keeps_curves = false;
        if let Some(shared) = shared {
            let replaced = self.replaced_part(&request, shared);
            // A higher final score can have a lower raw score, because it skips a downward curve.
            let is_higher_final = self.meaning == Meaning::Final && grade::score(saved) > grade::score(shared);
            raise = Raise::of(&request, &replaced);
            if raise.is_none() && is_higher_final {
                raise = Some(Raise::Score);
            }
            keeps_curves = self.is_before_curves(&request, shared) && shared.skipped_curve_ids.is_empty();
        }

        if raise.is_some()
            && let Some(theirs) = &theirs
            && self.lowers_other_attempt(tx, theirs)?
        {
            return Ok(None);
        }

        // A grade for another attempt has nothing else to keep.
        let theirs = theirs.filter(|theirs| theirs.attempt == request.attempt);
        if let Some(shared) = shared
            && let Some(theirs) = &theirs
        {
            keep_unedited_parts(&mut request, shared, theirs);

            // A waiver is no new score, so it repeats the teammate's own.
            if self.meaning != Meaning::Final && waiver::is_alone(shared, self.request) {
                if request.waive_late == theirs.late_waived {
                    return Ok(feedback_only(request, theirs));
                }
                return Ok(Some(v1::SetGradeRequest { score: theirs.entered_score, keep_curve: false, ..request }));
            }
        }

        if let Some(shared) = shared
            && self.meaning != Meaning::Final
            && feedback::is_alone(shared, self.request)
        {
            return Ok(theirs.and_then(|theirs| feedback_only(request, &theirs)));
        }

        // If the edited grade keeps its curves, so does a teammate with another raw score.
        request.keep_curve |= keeps_curves || (saved.curve_points != 0 && saved.skipped_curve_ids.is_empty());

        if let Some(highest) = self.highest_raw_score(tx, user_id, &request)? {
            request.score = request.score.min(highest);
        }
        if let Some(raise) = raise
            && let Some(theirs) = &theirs
            && theirs.posted
        {
            let replaced = self.replaced_part(&request, theirs);
            request.score = request.score.max(raise.floor(&replaced));
        }
        Ok(Some(request))
    }

    /// Returns what to compare the score in `request` with: `grade`, without its curves if they stay.
    fn replaced_part(&self, request: &v1::SetGradeRequest, grade: &GradeRecord) -> GradeRecord {
        if !self.is_before_curves(request, grade) {
            return grade.clone();
        }
        GradeRecord { entered_score: curves::shown_raw_score(grade), curve_points: 0, ..grade.clone() }
    }

    fn is_before_curves(&self, request: &v1::SetGradeRequest, grade: &GradeRecord) -> bool {
        self.meaning != Meaning::Final && TypedScore::of(request).is_before_curves(grade)
    }

    /// Returns true if a teammate's grade is posted, is for another attempt, and is better than the new one would be.
    fn lowers_other_attempt(&self, tx: &Tx<'_, '_>, theirs: &GradeRecord) -> Result<bool> {
        if !theirs.posted || theirs.attempt == self.request.attempt {
            return Ok(false);
        }

        let probe = probe(&tx.view(), self.assignment, theirs.user_id(), self.request)?;
        let new = settle::derived(&tx.view(), &self.access.course, self.assignment, probe, Cause::Grader)?;
        Ok(new.is_some_and(|new| grade::score(&new) < grade::score(theirs)))
    }

    /// Returns the raw score with which a teammate reaches the limit, or `None` if no score can exceed it.
    fn highest_raw_score(
        &self,
        tx: &Tx<'_, '_>,
        user_id: &UserId,
        request: &v1::SetGradeRequest,
    ) -> Result<Option<i64>> {
        let Some(limit) = self.limit else { return Ok(None) };
        let probe = probe(&tx.view(), self.assignment, user_id, request)?;
        settle::score_before_deduction(&tx.view(), &self.access.course, self.assignment, &probe, limit)
    }
}

/// Lets a teammate keep their own waiver and feedback, unless the grader changed those in the `shared` grade.
fn keep_unedited_parts(request: &mut v1::SetGradeRequest, shared: &GradeRecord, theirs: &GradeRecord) {
    if request.waive_late == shared.late_waived {
        request.waive_late = theirs.late_waived;
    }
    if request.feedback == shared.feedback {
        request.feedback.clone_from(&theirs.feedback);
    }
}

/// Returns `request` with a teammate's own score, or `None` if the teammate already has its feedback.
fn feedback_only(request: v1::SetGradeRequest, theirs: &GradeRecord) -> Option<v1::SetGradeRequest> {
    if request.feedback == theirs.feedback {
        return None;
    }
    Some(v1::SetGradeRequest { score: theirs.entered_score, keep_curve: false, ..request })
}

/// Returns enough of the grade that `request` would give a student to calculate its late deduction and its curves.
pub(crate) fn probe(
    view: &View<'_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    request: &v1::SetGradeRequest,
) -> Result<GradeRecord> {
    Ok(GradeRecord {
        user_id: user_id.into(),
        grader_user_id: view.actor.user_id().into(),
        attempt: request.attempt,
        late_waived: request.waive_late,
        raw_score: Some(request.score),
        skipped_curve_ids: TypedScore::of(request).skipped_curves(view.store, assignment, user_id, None)?,
        ..GradeRecord::default()
    })
}

/// Returns a teammate's real id, with the name that the caller may see. The teammate may have left the course.
pub(crate) fn teammate(view: &View<'_>, assignment: &AssignmentRecord, user_id: &UserId) -> Result<v1::PersonRef> {
    Ok(v1::PersonRef { user_id: user_id.into(), ..anonymous::person(view, assignment, user_id)? })
}
