//! Edits one student's marks, and updates the grade that is calculated from them.

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord, MarkRecord, MarkingRecord, RubricRecord};
use lectern_proto::v1::{self, EventKind, MarkChange};

use super::criterion::apply_change;
use super::queries::{is_typed_for, overall_feedback, to_proto};
use crate::access::prelude::*;
use crate::records::quizzes::{quiz, written};
use crate::records::{effective_attempt, grade, marking, rubric, team};
use crate::rules::feedback::Feedback;
use crate::rules::grading::Report;
use crate::rules::quizzes::completion;
use crate::rules::rubrics::score;
use crate::rules::settle::Cause;
use crate::rules::{anonymity, audit, minimum, waiver};
use crate::store::refusal::check_revision;

/// Applies the request's marks to `student` only, ignoring teammates and `request.user`.
pub(super) fn mark_one(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    student: &v1::PersonRef,
    request: &v1::SetMarksRequest,
) -> Result<v1::SetMarksResponse> {
    let reason = validate::optional_line("reason", &request.reason)?;
    let user_id = student.user_id();
    let latest = effective_attempt::of(&*tx.store, assignment.id(), user_id)?.attempts;
    let attempt = grade::graded_attempt(request.attempt, latest, student)?;

    let answers = written::attempt(&*tx.store, assignment, user_id, attempt)?;
    let rubric = match &answers {
        Some(answers) => written::criteria(&*tx.store, answers)?,
        None if quiz::is_quiz(assignment) => return refuse(because::no_written_answers(&assignment.slug)),
        None => rubric::record(&*tx.store, assignment)?,
    };

    let mut stored = marking::read(&*tx.store, assignment, user_id, attempt)?;
    let mut grade = grade::grade(&*tx.store, assignment.id(), user_id)?;
    let mut marking =
        stored.clone().unwrap_or_else(|| marking::new_marking(assignment, user_id, attempt, grade.as_ref()));
    marking.member_user_ids = team::members_for_grade(&*tx.store, assignment.id(), user_id, attempt)?;

    let unedited = marking.clone();
    let before = describe_marks(&marking, &request.marks);
    marking::add_earlier_marks(&*tx.store, assignment, &mut marking)?;
    for change in &request.marks {
        apply_change(tx, &rubric, &mut marking, change)?;
    }

    let mut feedback = overall_feedback(&marking, grade.as_ref());
    if let Some(overall) = &request.overall {
        check_overall(&marking, overall)?;
        marking.overall_revision += 1;
        marking.adjustment = overall.adjustment;
        marking.waive_late = overall.waive_late;
        feedback.clone_from(&overall.feedback);
    }

    let subject = format!("{}/{} {}", access.course.slug, assignment.slug, student.username);
    let entry = audit::Entry::new(access.course.id(), "grade.mark", &subject)
        .before(&before)
        .after(&describe_marks(&marking, &request.marks))
        .reason(&reason);

    if !request.marks.is_empty() {
        anonymity::write_audit(tx, assignment, user_id, entry)?;
    }

    let has_new_feedback = feedback != overall_feedback(&unedited, grade.as_ref());
    let cause = cause_of(&unedited, &marking, has_new_feedback);

    let is_beneath_typed = grade.as_ref().is_some_and(|it| is_typed_for(it, &marking));
    // A posted total that a new criterion has left half-scored stays until all criteria have scores.
    let is_held = score::is_from_marking(grade.as_ref(), &marking)
        && !score::total(&rubric, &unedited).1
        && !score::total(&rubric, &marking).1
        && is_scored(&rubric, &marking);
    if (cause == Cause::Details || ((is_beneath_typed || is_held) && has_new_feedback))
        && let Some(grade) = &mut grade
        && grade.attempt == attempt
    {
        let text = if has_new_feedback { &feedback } else { &grade.feedback };
        let comment = Feedback { course: &access.course, assignment, student, text, reason: &reason };
        *grade = comment.save_with_grade(tx, grade)?;
    }

    if is_beneath_typed && marking.waive_late != unedited.waive_late {
        score::put(tx, stored.as_ref(), &marking)?;
        stored = Some(marking.clone());
        if let Some(typed) = &mut grade {
            let before = typed.clone();
            *typed = waiver::set(tx, &access.course, assignment, &before, marking.waive_late)?;
            let report = Report { student, action: "grade.set", reason: &reason };
            report.write(tx, &access.course, assignment, Some(&before), typed)?;
        }
    }

    if let Some(answers) = answers {
        marking.feedback = feedback;
        score::put(tx, stored.as_ref(), &marking)?;

        let answers = completion::rescore_attempt(tx, assignment, answers, cause)?;
        let grade = grade::grade(&*tx.store, assignment.id(), user_id)?;
        let grade = grade.map(|grade| grade::to_proto(&*tx.store, assignment, &grade)).transpose()?;
        return Ok(v1::SetMarksResponse { marking: Some(written::to_proto(&*tx.store, &answers, &marking)?), grade });
    }

    let grader_user_id = tx.actor.user_id().to_owned();
    let details = score::GradeDetails {
        course: &access.course,
        assignment,
        student,
        grader_user_id: &grader_user_id,
        adjusted_by_user_id: UserId::EMPTY,
        action: "grade.set",
        reason: &reason,
        cause,
    };

    let is_only_comment = cause == Cause::Details && grade.is_some();
    if !is_held {
        grade = update_grade(tx, &details, &rubric, &mut marking, grade.as_ref(), feedback)?;
    }
    score::put(tx, stored.as_ref(), &marking)?;
    if is_beneath_typed {
        minimum::follow(tx, &access.course, assignment, user_id, cause)?;
        grade = grade::grade(&*tx.store, assignment.id(), user_id)?;
    }

    if !is_only_comment {
        let (_, is_complete) = score::total(&rubric, &marking);
        score::update_grading_queue(tx, assignment, &marking, is_complete || is_beneath_typed)?;
    }

    let marking = Some(to_proto(&*tx.store, &rubric, &marking, grade.as_ref())?);
    let grade = grade.map(|grade| grade::to_proto(&*tx.store, assignment, &grade)).transpose()?;
    Ok(v1::SetMarksResponse { marking, grade })
}

/// Sets or removes the grade after its marking was edited, and returns it. The feedback stays in the marking while that
/// gives no grade.
fn update_grade(
    tx: &mut Tx<'_, '_>,
    details: &score::GradeDetails<'_>,
    rubric: &RubricRecord,
    marking: &mut MarkingRecord,
    grade: Option<&GradeRecord>,
    feedback: String,
) -> Result<Option<GradeRecord>> {
    let assignment = details.assignment;
    let follows_marks = score::is_from_marking(grade, marking);
    let (sum, is_complete) = score::total(rubric, marking);

    if follows_marks
        && !is_complete
        && details.cause == Cause::Grader
        && let Some(grade) = grade
    {
        if !grade.feedback_file_ids.is_empty() {
            return refuse(because::grade_has_files(&details.student.username));
        }

        marking.feedback = feedback;
        if !is_scored(rubric, marking) {
            marking.adjustment = 0;
        }
        score::remove_grade(tx, &score::GradeDetails { action: "grade.clear", ..*details }, grade)?;
        return grade::grade(&*tx.store, assignment.id(), grade.user_id());
    }

    let sets_grade = follows_marks || (is_complete && score::may_set_grade(&*tx.store, marking, grade)?);
    if sets_grade && (details.cause != Cause::Details || grade.is_none()) {
        let total = sum + marking.adjustment;
        grade::check_score(assignment, total)?;

        let cause = if follows_marks { details.cause } else { Cause::Grader };
        let saved =
            score::save_grade(tx, &score::GradeDetails { cause, ..*details }, (total, feedback), marking, grade)?;
        marking.feedback.clear();
        return Ok(Some(saved));
    }

    if !follows_marks {
        marking.feedback = feedback;
        let audience = Audience::StaffOf(details.student.user_id.clone());
        tx.event(EventKind::Grade, assignment.course_id(), &assignment.assignment_id, audience);
    }
    Ok(grade.cloned())
}

fn is_scored(rubric: &RubricRecord, marking: &MarkingRecord) -> bool {
    rubric.criteria.iter().any(|criterion| score::mark_of(marking, &criterion.key).is_some())
}

/// Returns the cause of an edit to a marking: whether it changed only words, only raised scores, or did anything else.
fn cause_of(before: &MarkingRecord, after: &MarkingRecord, has_new_feedback: bool) -> Cause {
    let old = |mark: &MarkRecord| score::mark_of(before, &mark.criterion);
    let same_criteria = after.marks.iter().all(|mark| old(mark).is_some() != mark.cleared);
    if !same_criteria || (before.waive_late && !after.waive_late) {
        return Cause::Grader;
    }

    let pairs = || after.marks.iter().filter_map(|new| Some((old(new)?, new)));
    let same_overall = before.adjustment == after.adjustment && before.waive_late == after.waive_late;
    let same_scores = same_overall && pairs().all(|(old, new)| old.points == new.points);
    let has_new_text = has_new_feedback || pairs().any(|(old, new)| old.comment != new.comment);
    let gain = pairs().map(|(old, new)| new.points - old.points).sum::<i64>() + after.adjustment - before.adjustment;

    if same_scores && (has_new_text || before.marks == after.marks) {
        Cause::Details
    } else if gain >= 0 {
        Cause::Raise
    } else {
        Cause::Grader
    }
}

fn check_overall(marking: &MarkingRecord, overall: &v1::OverallChange) -> Result<()> {
    check_revision(overall.base_revision, marking.overall_revision, || Ok(because::rubric_feedback_changed()))?;
    if overall.adjustment.unsigned_abs() > limits::MAX_POINTS.unsigned_abs() {
        return refuse(because::adjustment_too_large());
    }
    validate::body("feedback", &overall.feedback, limits::BODY_BYTES)
}

/// Formats the marks of the criteria in `changes` for the audit trail. Omits comments.
fn describe_marks(marking: &MarkingRecord, changes: &[MarkChange]) -> String {
    let describe = |change: &MarkChange| {
        let mark = score::mark_of(marking, &change.criterion)?;
        let levels = if mark.levels.is_empty() { String::new() } else { format!(" ({})", mark.levels.join(", ")) };
        Some(format!("{} {}{levels}", change.criterion, points::format(mark.points)))
    };
    changes.iter().filter_map(describe).collect::<Vec<_>>().join("; ")
}
