//! Sets single grades, including all side effects.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, GradeRecord, MinimumRecord, Words};
use lectern_proto::v1::{self, EventKind};

use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::quizzes::quiz;
use crate::records::{curves, earn_back, effective_attempt, grade, late_terms, team};
use crate::rules::feedback::{self, Feedback};
use crate::rules::rubrics::marking;
use crate::rules::settle::Cause;
use crate::rules::typed_score::{Meaning, TypedScore};
use crate::rules::{anonymity, audit, counts, earlier_attempts, minimum, settle, usage, waiver};
use crate::store::phrases::{Value, audit_messages};

/// Applies a `SetGrade` request to `student` only. Ignores the user named in the request, and doesn't grade teammates.
pub(crate) fn set_one_grade(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    student: &v1::PersonRef,
    request: &v1::SetGradeRequest,
    reason: Option<&Words>,
    meaning: Meaning,
) -> Result<GradeRecord> {
    grade::check_score(assignment, request.score)?;
    validate::body("feedback", &request.feedback, limits::BODY_BYTES)?;
    let given_reason = validate::optional_line("reason", &request.reason)?;

    let effective = effective_attempt::of(tx.store, assignment.id(), student.user_id())?;
    let attempt = grade::graded_attempt(request.attempt, effective.attempts, student)?;
    let before = grade::grade(tx.store, assignment.id(), student.user_id())?;
    grade::check_revision(tx.store, request.base_revision, before.as_ref())?;

    let reason: &dyn Value = reason.map_or(&given_reason, |reason| reason);
    let needs_grading = attempt != effective.counted.attempt;
    let feedback = Feedback { course: &access.course, assignment, student, text: &request.feedback, reason };
    let may_repeat = matches!(meaning, Meaning::Exact | Meaning::Regrade);
    if let Some(before) = &before
        && may_repeat
        && feedback::is_alone(before, request)
    {
        counts::set_needs_grading(tx, assignment, student.user_id(), needs_grading)?;

        let from_file = before.from_file && before.own == request.only_this_student;
        let record = GradeRecord { own: request.only_this_student, from_file, ..before.clone() };
        return feedback.save(tx, &record);
    }

    let rejoins_team = before.as_ref().is_some_and(|it| it.own) && !request.only_this_student;
    if rejoins_team {
        marking::rejoin_team(tx, assignment, student.user_id(), attempt)?;
    }

    let mut typed = TypedScore::of(request);
    if let Some(before) = &before
        && may_repeat
        && waiver::is_alone(before, request)
    {
        if before.own == request.only_this_student && waiver::fits(&*tx.store, assignment, before)? {
            return save_waiver(tx, &feedback, before, request.waive_late);
        }
        typed.score = curves::shown_raw_score(before);
    }

    let same_work = before.as_ref().filter(|before| before.attempt == attempt);
    // A waiver outlasts a cleared score. The grader had no grade to see it in, so they didn't mean to end it.
    let has_unseen_waiver =
        same_work.is_none() && waiver::is_stored(&*tx.store, assignment, student.user_id(), attempt)?;
    let waive_late = request.waive_late || has_unseen_waiver;

    // A teammate's score is curved like that of the named student, even if it repeats their own.
    let repeatable = if meaning == Meaning::Shared { None } else { before.as_ref() };
    let mut facts = TypedFacts {
        skipped_curve_ids: typed.skipped_curves(&*tx.store, assignment, student.user_id(), repeatable)?,
        ..TypedFacts::default()
    };
    match (meaning, same_work) {
        (Meaning::Final, _) => {
            facts.skipped_curve_ids = curves::ids_for(&*tx.store, assignment, student.user_id())?;
            facts.waived_by_final =
                waive_late && !has_unseen_waiver && same_work.is_none_or(|it| !it.late_waived || it.waived_by_final);
            // Only this flag lets a resubmission's score replace the earlier one.
            facts.waived_by_final |= request.is_final
                && earn_back::resubmission(&*tx.store, assignment.id(), student.user_id(), attempt)?.is_some();
        }
        (Meaning::Regrade, Some(before)) if facts.skipped_curve_ids.is_empty() => {
            facts.minimum = minimum::of_regrade(&*tx.store, assignment, before, typed.score)?;
        }
        _ => {}
    }

    let given = NewGrade {
        score: typed.score,
        feedback: request.feedback.clone(),
        attempt,
        waive_late,
        grader_user_id: tx.actor.user_id().into(),
        adjusted_by_user_id: String::new(),
        by_rubric: false,
        is_individual: request.only_this_student,
        may_post: true,
        action: "grade.set",
        reason,
        cause: Cause::Grader,
    };
    let record = enter_typed(tx, &access.course, assignment, student, given, before.as_ref(), facts)?;

    marking::keep_feedback(tx, assignment, &record)?;
    if !quiz::is_quiz(assignment) {
        waiver::put(tx, assignment, &record, waive_late)?;
    }
    counts::set_needs_grading(tx, assignment, student.user_id(), needs_grading)?;
    Ok(record)
}

/// Saves a waiver, and the feedback that came with it.
fn save_waiver(
    tx: &mut Tx<'_, '_>,
    feedback: &Feedback<'_>,
    before: &GradeRecord,
    waive_late: bool,
) -> Result<GradeRecord> {
    let Feedback { course, assignment, student, reason, .. } = *feedback;
    let mut before = before.clone();
    if before.feedback != feedback.text {
        before = feedback.save(tx, &before)?;
    }

    let after = waiver::set(tx, course, assignment, &before, waive_late)?;
    Report { student, action: "grade.set", reason }.write(tx, course, assignment, Some(&before), &after)?;
    Ok(after)
}

/// The fields of a grade that only a typed score has.
#[derive(Default)]
pub(crate) struct TypedFacts {
    pub(crate) skipped_curve_ids: Vec<String>,
    pub(crate) minimum: Option<MinimumRecord>,
    pub(crate) waived_by_final: bool,
}

/// A grade to enter, either from a grader or from an automatic change such as a rubric update.
#[allow(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(crate) struct NewGrade<'a> {
    /// The score before any late deduction.
    pub(crate) score: i64,
    pub(crate) feedback: String,
    pub(crate) attempt: u32,
    pub(crate) waive_late: bool,
    pub(crate) grader_user_id: String,
    /// The user who later adjusted the score with a bulk change, or empty if nobody did.
    pub(crate) adjusted_by_user_id: String,
    /// Whether the score is the total of the rubric scores.
    pub(crate) by_rubric: bool,
    /// Whether the grade is for this team member only.
    pub(crate) is_individual: bool,
    /// Whether the grade may be posted automatically. False for recalculations, which never post or unpost a grade.
    pub(crate) may_post: bool,
    /// The action to record in the audit trail, such as `grade.set`.
    pub(crate) action: &'a str,
    pub(crate) reason: &'a dyn Value,
    pub(crate) cause: Cause,
}

/// Stores a grade, replacing `before`.
///
/// Applies the late deduction, decides whether the grade is posted, updates the counts and the gradebook, writes an
/// audit entry and emits an event.
pub(crate) fn enter(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    student: &v1::PersonRef,
    new_grade: NewGrade<'_>,
    before: Option<&GradeRecord>,
) -> Result<GradeRecord> {
    enter_typed(tx, course, assignment, student, new_grade, before, TypedFacts::default())
}

/// Like [`enter`], with the fields of a typed score.
pub(crate) fn enter_typed(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    student: &v1::PersonRef,
    new_grade: NewGrade<'_>,
    before: Option<&GradeRecord>,
    facts: TypedFacts,
) -> Result<GradeRecord> {
    let NewGrade { action, reason, cause, .. } = new_grade;
    if before.is_none() && cause.is_person() {
        let graded = [(assignment, student.user_id())];
        late_terms::require_graded_retakes_paid(&*tx.store, assignment.course_id(), graded.into_iter())?;
    }

    let record = build_record(tx, assignment, student, new_grade, before)?;
    let TypedFacts { skipped_curve_ids, minimum, waived_by_final } = facts;
    let record = GradeRecord { skipped_curve_ids, minimum, waived_by_final, ..record };

    let old_bytes = before.map_or(0, |grade| grade.feedback.len());
    let counted_bytes = record.feedback.len();
    usage::free_text(tx, assignment.course_id(), None, old_bytes)?;
    usage::add_text(tx, assignment.course_id(), None, counted_bytes)?;

    let record = settle::enter(tx, course, assignment, record, cause)?;

    if record.feedback.len() != counted_bytes {
        // The stored grade was kept, with its feedback.
        usage::free_text(tx, assignment.course_id(), None, counted_bytes)?;
        usage::add_text(tx, assignment.course_id(), None, record.feedback.len())?;
    }

    if let Some(before) = before {
        earlier_attempts::keep_feedback(tx, assignment, before, record.attempt)?;
    }
    if before != Some(&record) {
        Report { student, action, reason }.write(tx, course, assignment, before, &record)?;
    }
    Ok(record)
}

/// Describes a change to a student's grade for the audit trail.
pub(crate) struct Report<'a> {
    pub(crate) student: &'a v1::PersonRef,
    pub(crate) action: &'a str,
    pub(crate) reason: &'a dyn Value,
}

impl Report<'_> {
    /// Writes the audit entry and emits the event.
    pub(crate) fn write(
        &self,
        tx: &mut Tx<'_, '_>,
        course: &CourseRecord,
        assignment: &AssignmentRecord,
        before: Option<&GradeRecord>,
        after: &GradeRecord,
    ) -> Result<()> {
        self.audit(tx, course, assignment, &before.map_or_default(grade::describe), &grade::describe(after))?;
        emit_event(tx, assignment, self.student.user_id(), after.posted);
        Ok(())
    }

    /// Writes the audit entry and emits the event for a grade that was removed.
    pub(crate) fn write_removal(
        &self,
        tx: &mut Tx<'_, '_>,
        course: &CourseRecord,
        assignment: &AssignmentRecord,
        before: &GradeRecord,
    ) -> Result<()> {
        self.audit(tx, course, assignment, &grade::describe(before), &audit_messages::no_grade())?;
        emit_event(tx, assignment, self.student.user_id(), before.posted);
        Ok(())
    }

    /// Writes only the audit entry.
    pub(crate) fn audit(
        &self,
        tx: &mut Tx<'_, '_>,
        course: &CourseRecord,
        assignment: &AssignmentRecord,
        before: &dyn Value,
        after: &dyn Value,
    ) -> Result<()> {
        let Self { student, action, reason } = *self;
        let subject = format!("{}/{} {}", course.slug, assignment.slug, student.username);
        let entry = audit::Entry::new(course.id(), action, &subject).before(before).after(after).reason(reason);
        Ok(anonymity::write_audit(tx, assignment, student.user_id(), entry)?)
    }
}

/// Emits a grade event. A student must not learn that an unposted grade exists.
pub(crate) fn emit_event(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, user_id: &UserId, to_student: bool) {
    let audience = if to_student { Audience::UserAndStaff(user_id.into()) } else { Audience::StaffOf(user_id.into()) };
    tx.event(EventKind::Grade, assignment.course_id(), &assignment.assignment_id, audience);
}

/// Builds the record to store for a new grade, without its late deduction.
fn build_record(
    tx: &Tx<'_, '_>,
    assignment: &AssignmentRecord,
    student: &v1::PersonRef,
    new_grade: NewGrade<'_>,
    before: Option<&GradeRecord>,
) -> Result<GradeRecord> {
    // The previous record, if the grade is only being recalculated.
    let original = if new_grade.may_post { None } else { before };
    let is_adjusted = original.is_some() || !new_grade.adjusted_by_user_id.is_empty();
    let (posted, posted_at_ms) = match original {
        Some(before) => (before.posted, before.posted_at_ms),
        None => grade::posting_state(grade::posts_manual_grades(&*tx.store, assignment)?, before, tx.now_ms()),
    };

    Ok(GradeRecord {
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        user_id: student.user_id.clone(),
        raw_score: Some(new_grade.score),
        points_possible: points_possible(assignment),
        feedback: new_grade.feedback,
        grader_user_id: new_grade.grader_user_id,
        graded_at_ms: tx.now_ms(),
        posted,
        posted_at_ms,
        attempt: new_grade.attempt,
        revision: grade::next_revision(&*tx.store, assignment.id(), student.user_id(), before)?,
        late_waived: new_grade.waive_late,
        adjusted_by_user_id: new_grade.adjusted_by_user_id,
        given_revision: original.map(|before| before.given_revision.unwrap_or(before.revision)),
        given_at_ms: if is_adjusted { before.map(grade::given_at_ms) } else { None },
        restored_revision: original.and_then(|before| before.restored_revision),
        by_rubric: new_grade.by_rubric,
        imported_score: before.filter(|it| it.attempt == new_grade.attempt).and_then(|it| it.imported_score),
        earlier_totals: before.map_or_default(|it| earlier_attempts::totals(it, new_grade.attempt)),
        own: new_grade.is_individual,
        from_file: original.is_some_and(|before| before.from_file),
        member_user_ids: team::members_for_grade(&*tx.store, assignment.id(), student.user_id(), new_grade.attempt)?,
        feedback_file_ids: before.map_or_default(|grade| grade.feedback_file_ids.clone()),
        ..GradeRecord::default()
    })
}
