//! Reads and validates grades, and decides who may see them.

use lectern_grading::{Mark, points};
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, GradeRecord, KeptRecord, Words};
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::assignment::{self, points_possible};
use crate::records::course_totals::Ledger;
use crate::records::origin::Origin;
use crate::records::quizzes::{attempt, quiz};
use crate::records::{anonymous, audience, dates, earn_back, effective_attempt, extension, file, marking, submission};
use crate::store::phrases::{Value, audit_messages};

/// Returns a student's grade, whether or not it is posted.
pub(crate) fn grade(store: &dyn Store, assignment_id: &AssignmentId, user_id: &UserId) -> Result<Option<GradeRecord>> {
    Ok(store.get(tables::Grades, (assignment_id, user_id))?)
}

/// Returns whether the work of a student who has submitted nothing counts as missing. Overdue work isn't missing while
/// an upload or a quiz attempt is in progress.
pub(crate) fn is_missing(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<bool> {
    let Some(settings) = &assignment.settings else { return Ok(false) };
    let dates = dates::effective(view.store, course, assignment, user_id)?;
    Ok(dates.is_missing(settings, view.now_ms)
        && !attempt::has_open_attempt(view.store, assignment.id(), user_id)?
        && !submission::is_uploading(view, assignment.id(), user_id)?)
}

/// Returns a student's grade if the caller may see it.
///
/// Staff see the grades of the students they oversee. Students see their own grade if it is posted and the assignment
/// is published.
pub fn visible_grade(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<Option<v1::Grade>> {
    let own = access.enrollment.is_some() && view.actor.user_id() == user_id;
    let oversees = access.oversees(view.store, user_id)?;
    let may_see = |record: &GradeRecord| oversees || (own && record.posted && assignment::is_published(assignment));
    let record = grade(view.store, assignment.id(), user_id)?;
    record.filter(may_see).map(|record| to_proto(view.store, assignment, &record)).transpose()
}

/// Converts a grade to its full API message. Doesn't check whether the caller may see it.
pub(crate) fn to_proto(store: &dyn Store, assignment: &AssignmentRecord, record: &GradeRecord) -> Result<v1::Grade> {
    let counted = effective_attempt::attempt(store, assignment.id(), record.user_id())?;
    Ok(v1::Grade {
        score: score(record),
        entered_score: record.entered_score,
        points_deducted: record.points_deducted,
        feedback: record.feedback.clone(),
        grader: lookup::optional_person(store, record.grader_user_id())?,
        graded_at_ms: record.graded_at_ms,
        posted: record.posted,
        posted_at_ms: record.posted_at_ms.filter(|_| record.posted),
        attempt: record.attempt,
        // If no attempt counts, the work was deleted. In that case, assume that the grade matches the last submission.
        grade_matches_current_submission: counted == record.attempt || counted == 0,
        revision: record.revision,
        points_possible: points_possible(assignment),
        automatic: record.automatic,
        by_checker: is_by_checker(record),
        late_waived: record.late_waived,
        own: record.own,
        excused: is_excused(store, assignment, record.user_id())?,
        frozen: record.is_frozen,
        skips_curves: !record.skipped_curve_ids.is_empty(),
        waived_by_final: record.waived_by_final,
        is_resubmission: earn_back::is_graded_in(store, assignment, record)?,
        feedback_attempt: earn_back::feedback_attempt(store, assignment, record)?,
        feedback_files: file::file_refs(store, &record.feedback_file_ids)?,
        ..marking::of_grade(store, assignment, record)?
    })
}

/// Returns true if a grader must be told that a score doesn't count, because the student or their section is excused.
/// That would identify anonymous work, so it is false there.
pub(crate) fn is_excused(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<bool> {
    Ok(assignment.overrides > 0
        && !anonymous::is_active(assignment)
        && (extension::of_student(store, assignment, user_id)?.excused
            || audience::status_of(store, assignment, user_id)? == audience::Status::Excused))
}

/// Returns the id of the user who last changed a grade, including through a bulk change. Empty if the grade was set
/// automatically.
pub(crate) fn changed_by(record: &GradeRecord) -> &str {
    if record.adjusted_by_user_id.is_empty() { &record.grader_user_id } else { &record.adjusted_by_user_id }
}

/// Returns whether the assignment's checker gave this grade and no person has changed it since.
pub(crate) fn is_by_checker(record: &GradeRecord) -> bool {
    matches!(Origin::of(record), Origin::Tests | Origin::RubricByTests)
}

/// Returns whether a grade was set without a person's involvement. A checker result may replace such a grade.
pub(crate) fn is_machine_graded(record: &GradeRecord) -> bool {
    !Origin::of(record).is_person()
}

/// Returns whether the score is a plain number, because a person typed it or its rubric was removed. Such a score isn't
/// rescaled automatically when the assignment's points change.
pub(crate) fn is_typed(assignment: &AssignmentRecord, record: &GradeRecord) -> bool {
    if record.minimum.is_some() && (assignment.rubric || assignment.checker) {
        return false;
    }
    if record.by_rubric { !assignment.rubric } else { Origin::of(record) == Origin::Typed }
}

/// Returns true if the score was typed for `possible` points, and wasn't scaled when the points changed.
pub(crate) fn was_typed_for(record: &GradeRecord, possible: i64) -> bool {
    record.points_possible != possible && record.kept.is_some_and(|kept| kept.out_of == possible)
}

/// Returns what the student sees now, as the kept score of the log entry `index`.
pub(crate) fn to_kept(record: &GradeRecord, index: u64) -> KeptRecord {
    KeptRecord {
        raw_score: super::curves::shown_raw_score(record),
        points_deducted: record.points_deducted,
        out_of: record.points_possible,
        index,
        keeps_penalty: false,
    }
}

/// Returns whether a grade is unchanged since `revision`, apart from its late deduction. Revision 0 stands for no
/// grade.
pub(crate) fn is_unchanged_since(record: Option<&GradeRecord>, revision: u64) -> bool {
    record.map_or(revision == 0, |record| {
        (record.given_revision.unwrap_or(record.revision)..=record.revision).contains(&revision)
    })
}

/// Returns when a grader last set the grade, ignoring later bulk changes and changes to the late deduction.
pub(crate) fn given_at_ms(record: &GradeRecord) -> i64 {
    record.given_at_ms.unwrap_or(record.graded_at_ms)
}

/// Returns the entered score minus the late deduction.
pub(crate) fn score(record: &GradeRecord) -> i64 {
    record.entered_score - record.points_deducted
}

/// Returns whether the assignment posts each grade as soon as it is set.
pub(crate) fn posts_automatically(assignment: &AssignmentRecord) -> bool {
    assignment.settings.as_ref().is_some_and(|settings| !settings.post_manually)
}

/// Returns whether a grade set by a grader or by a bulk change is posted immediately. The grade isn't posted if posting
/// would reveal a quiz's hidden scores.
pub(crate) fn posts_manual_grades(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<bool> {
    Ok(posts_automatically(assignment) && !quiz::hides_scores(store, assignment)?)
}

/// Returns `posted` and `posted_at_ms` for a grade that is being set. A grade that the staff hid stays hidden.
pub(crate) fn posting_state(
    posts_automatically: bool,
    before: Option<&GradeRecord>,
    now_ms: i64,
) -> (bool, Option<i64>) {
    let was_posted = before.is_some_and(|grade| grade.posted);
    let hidden_by_hand = before.is_some_and(|grade| !grade.posted && grade.posted_at_ms.is_some());
    let posted = was_posted || (posts_automatically && !hidden_by_hand);
    let posted_before = before.and_then(|grade| grade.posted_at_ms);
    (posted, if posted { posted_before.or(Some(now_ms)) } else { posted_before })
}

/// Returns the revision for a grade that is being set. Revision numbers don't restart after a grade is removed, so that
/// a client that saw the removed grade can't overwrite the new grade.
pub(crate) fn next_revision(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    user_id: &UserId,
    before: Option<&GradeRecord>,
) -> StoreResult<u64> {
    if let Some(before) = before {
        return Ok(before.revision + 1);
    }
    let removed = store.get_raw(tables::RemovedGrades, (assignment_id, user_id))?;
    Ok(removed.and_then(|bytes| Some(u64::from_be_bytes(bytes.try_into().ok()?))).unwrap_or(0) + 1)
}

/// Returns a published assignment by slug or id.
pub(crate) fn gradable_assignment(store: &dyn Store, access: &CourseAccess, name: &str) -> Result<AssignmentRecord> {
    let course = &access.course;
    let assignment =
        lookup::assignment(store, course.id(), name)?.ok_or_else(|| because::no_assignment(&name, &course.slug))?;
    if !assignment::is_published(&assignment) {
        return refuse(because::grading_unpublished(&course.slug, &assignment.slug));
    }
    Ok(assignment)
}

pub(crate) fn max_score(assignment: &AssignmentRecord) -> i64 {
    match points_possible(assignment) {
        0 => limits::MAX_POINTS,
        possible => possible.saturating_mul(2),
    }
}

/// Returns true if the raw score looks like a percentage or a typo.
pub(crate) fn is_far_above_maximum(assignment: &AssignmentRecord, record: &GradeRecord) -> bool {
    points::is_far_above(super::curves::shown_raw_score(record), points_possible(assignment))
}

/// Refuses a score that is invalid, or so high that it is probably a typo.
pub(crate) fn check_score(assignment: &AssignmentRecord, score: i64) -> Result<()> {
    validate::points("score", score)?;
    let (possible, max) = (points_possible(assignment), max_score(assignment));
    if score <= max {
        return Ok(());
    }
    Err(because::score_too_high(
        &points::format(score),
        &points::format(possible),
        &assignment.slug,
        &points::format(max),
    )
    .with("limit", points::format(max))
    .into())
}

/// Validates and returns the attempt number for a new grade. A grade is for the attempt that the grader saw, even if a
/// newer one has arrived. The number may be 0 only if nothing was submitted.
pub(crate) fn graded_attempt(seen: u32, latest: u32, student: &v1::PersonRef) -> Result<u32> {
    let name = &student.username;
    match (seen, latest) {
        (0, 1..) => Err(because::attempt_required(&name, &latest).with("latest_attempt", latest).into()),
        (1.., 0) => refuse(because::nothing_submitted_by(&name, &seen)),
        (seen, latest) if seen > latest => refuse(because::no_attempt_of(&name, &seen, &latest)),
        (seen, _) => Ok(seen),
    }
}

/// Refuses a change if the grade has changed since `base_revision`. The refusal says who changed the grade.
pub(crate) fn check_revision(store: &dyn Store, base_revision: u64, current: Option<&GradeRecord>) -> Result<()> {
    if is_unchanged_since(current, base_revision) {
        return Ok(());
    }
    let revision = current.map_or(0, |grade| grade.revision);
    let refusal = match current {
        None => because::no_grade_yet(),
        Some(grade) if grade.automatic && grade.adjusted_by_user_id.is_empty() => {
            let description = describe(grade);
            if grade.attempt == 0 {
                because::missing_policy_graded(&description)
            } else {
                because::quiz_graded(&description)
            }
        }
        Some(grade) if is_by_checker(grade) => because::checker_graded(&describe(grade)),
        Some(grade) => {
            let grader = lookup::person(store, UserId::new(changed_by(grade)))?;
            because::graded_by(&grader.name, &grader.username, &describe(grade), &revision)
                .with("changed_by", grader.username)
                .with("changed_at_ms", grade.graded_at_ms)
        }
    };
    Err(refusal.with("revision", revision).into())
}

/// Describes a grade for the audit trail and for refusals. Never includes the feedback text.
pub(crate) fn describe(grade: &GradeRecord) -> Words {
    let score = points::format(score(grade));
    let posted = if grade.posted { "posted" } else { "hidden" };
    match (grade.attempt, grade.feedback.len()) {
        (0, 0) => audit_messages::grade(&score, &posted),
        (0, bytes) => audit_messages::grade_with_feedback(&score, &posted, &bytes),
        (attempt, 0) => audit_messages::grade_of_attempt(&score, &attempt, &posted),
        (attempt, bytes) => audit_messages::grade_of_attempt_with_feedback(&score, &attempt, &posted, &bytes),
    }
}

/// Returns a student's score for each assignment in `ledger`, as the student sees it. Scores that aren't posted are
/// `None`.
pub(crate) fn posted_marks(
    store: &dyn Store,
    ledger: &Ledger,
    course_id: &CourseId,
    user_id: &UserId,
) -> Result<Vec<Mark>> {
    Ok(ledger.marks(&ledger.row(store, course_id, user_id)?, true))
}

/// The maximum number of usernames listed in an audit entry.
const MAX_AUDITED_NAMES: usize = 100;

/// Lists the given users' usernames for an audit entry. Lists at most `MAX_AUDITED_NAMES` names, and gives only a count
/// of the remaining users.
pub(crate) fn names_for_audit<'u>(
    store: &dyn Store,
    user_ids: impl ExactSizeIterator<Item = &'u String>,
) -> Result<Words> {
    let (count, mut names) = (user_ids.len(), Vec::new());
    for user_id in user_ids.take(MAX_AUDITED_NAMES) {
        names.push(lookup::person(store, UserId::new(user_id))?.username);
    }
    let more = count - names.len();
    let names = names.join(", ");
    Ok(if more == 0 { names.to_words() } else { audit_messages::names_and_more(&names, &more) })
}
