//! Derives grades from check results.
//!
//! Grades and rubric scores that a person has set are never overwritten. Only the result of the counted attempt affects
//! the grade.

use std::collections::{BTreeMap, BTreeSet};

use lectern_grading::{points, test_names};
use lectern_proto::internal::v1::{
    AssignmentRecord, CheckRecord, CheckerVersionRecord, CourseRecord, GradeRecord, Words,
};
use lectern_proto::v1::{CheckScores, CheckState, PersonRef, TestResult, TotalSource};

use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::checks::{check, checker, of_attempt, total};
use crate::records::{effective_attempt, grade, marking, rubric};
use crate::rules::checks::marks;
use crate::rules::grading::{self, NewGrade, Report};
use crate::rules::settle::Cause;
use crate::rules::{counts, minimum, settle, usage};
use crate::store::phrases::audit_messages;

/// The student's attempt whose grade is being updated.
pub(crate) struct Work<'a> {
    pub(crate) course: &'a CourseRecord,
    pub(crate) assignment: &'a AssignmentRecord,
    pub(crate) student: PersonRef,
    pub(crate) attempt: u32,
    /// The reason to record in the audit trail.
    pub(crate) reason: Words,
    pub(crate) cause: Cause,
}

/// The event that makes a student's test results be read again.
#[derive(Clone, Copy)]
pub(crate) enum Occasion {
    /// The result of the attempt with this number has arrived, or that attempt has started to count.
    Result(u32),
    /// An instructor applied or undid a rerun.
    Rerun,
    /// The tests' settings changed, or a person's score was taken back.
    Review,
}

impl Occasion {
    /// Returns the cause of replacing `before` with the result of `attempt`.
    fn cause(self, before: Option<&GradeRecord>, attempt: u32) -> Cause {
        match self {
            Self::Result(arrived) if arrived == attempt => Cause::Attempt,
            Self::Result(_) if before.is_none_or(|grade| grade.automatic) => Cause::Attempt,
            Self::Rerun if !before.is_some_and(is_above_result) => Cause::Consent,
            _ => Cause::Rules,
        }
    }
}

/// Returns true if a frozen grade keeps more than a late penalty. A rerun's preview doesn't show that it would fall.
fn is_above_result(grade: &GradeRecord) -> bool {
    let Some(kept) = grade.kept else { return false };
    grade.is_frozen && Some(kept.raw_score) > grade.raw_score
}

/// Brings in the results that arrived while a person's score was in their place.
pub(crate) fn restore_grade(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<()> {
    if !assignment.checker {
        return Ok(());
    }

    let counted = effective_attempt::attempt(&*tx.store, assignment.id(), user_id)?;
    let is_frozen = grade::grade(&*tx.store, assignment.id(), user_id)?.is_some_and(|it| it.is_frozen);
    let occasion = if is_frozen { Occasion::Review } else { Occasion::Result(counted) };
    update_grade(tx, course, assignment, user_id, occasion)
}

/// Updates a student's grade from the results of their tests. Changes nothing if there is no new result.
pub(crate) fn update_grade(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    occasion: Occasion,
) -> Result<()> {
    if checker::of(&*tx.store, assignment)?.is_none_or(|checker| checker.stopped) {
        return Ok(());
    }

    // If the best result counts, this selects the attempt again.
    let before = grade::grade(&*tx.store, assignment.id(), user_id)?;
    let indirect_cause = Cause::of_rules(occasion.cause(before.as_ref(), 0) == Cause::Consent);
    settle::work_changed(tx, assignment, user_id, indirect_cause)?;

    let counted = effective_attempt::attempt(&*tx.store, assignment.id(), user_id)?;
    follow_result(tx, course, assignment, user_id, counted, occasion.cause(before.as_ref(), counted))?;

    // Until the counted attempt has a score, that of another attempt is shown, and follows its own result.
    if let Some(shown) = grade::grade(&*tx.store, assignment.id(), user_id)?
        && shown.attempt != counted
        && (shown.by_rubric || grade::is_by_checker(&shown))
    {
        follow_result(tx, course, assignment, user_id, shown.attempt, indirect_cause)?;
    }
    Ok(())
}

/// Updates an attempt's marks and its grade from its result. It may have lost that result, if a rerun was undone.
fn follow_result(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
    cause: Cause,
) -> Result<()> {
    let assignment_id = assignment.id();
    let Some(checker_record) = checker::of(&*tx.store, assignment)? else { return Ok(()) };
    let Some(row) = of_attempt(&*tx.store, assignment_id, user_id, attempt)? else { return Ok(()) };
    let result = check(&*tx.store, &row.check_id)?.filter(|result| result.state() == CheckState::Checked);

    let version = result.as_ref().map_or(checker_record.version, |result| result.version);
    let version = checker::version(&*tx.store, assignment_id, version)?;
    let settings = checker::settings(&version);
    let student = lookup::person(&*tx.store, user_id)?;
    let reason = audit_messages::checked_by(&version.version);
    let work = Work { course, assignment, student, attempt, reason, cause };

    let result_for = |scores: CheckScores| if settings.scores() == scores { result.as_ref() } else { None };
    if (assignment.rubric || cause != Cause::Consent)
        && let Some(result) = result_for(CheckScores::Criteria)
    {
        let by_criterion = criterion_points(&*tx.store, assignment, &version, result)?;
        marks::fill(tx, &work, &by_criterion)?;
        return minimum::follow(tx, course, assignment, user_id, work.cause);
    }

    marks::fill(tx, &work, &BTreeMap::new())?;
    minimum::follow(tx, course, assignment, user_id, work.cause)?;
    let Some(result) = result_for(CheckScores::Grade) else { return set_grade(tx, &work, None, false) };

    // Results recorded before checkers had fixed totals keep their existing grades.
    let has_total = result.total > 0;
    if has_total && (assignment.rubric || total::is_unknown(result, &version)) {
        return Ok(());
    }

    let score = points::share(result.score, total::of_check(result), points_possible(assignment));
    let score = score.map(|score| score.min(grade::max_score(assignment)));
    let is_partial = (1..result.total).contains(&result.max_score);
    set_grade(tx, &work, score, is_partial)
}

/// Returns an attempt's rubric total, or `None` unless its tests alone score every criterion.
pub(crate) fn rubric_total(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<Option<i64>> {
    let is_edited = marking::read(store, assignment, user_id, attempt)?.is_some_and(|it| {
        it.adjustment != 0 || it.waive_late || it.marks.iter().any(|mark| !mark.grader_user_id.is_empty())
    });
    if is_edited {
        return Ok(None);
    }

    let Some(by_criterion) = points_by_criterion(store, assignment, user_id, attempt)? else { return Ok(None) };
    let criteria = rubric::record(store, assignment)?.criteria;
    let sum: Option<i64> = criteria.iter().map(|criterion| by_criterion.get(&criterion.key).copied()).sum();
    Ok(sum.map(|sum| sum.clamp(0, grade::max_score(assignment))))
}

/// Returns the points that an attempt's tests give under the current rubric, or `None` if they score no criteria.
pub(crate) fn points_by_criterion(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<Option<BTreeMap<String, i64>>> {
    let Some(row) = of_attempt(store, assignment.id(), user_id, attempt)? else { return Ok(None) };
    let Some(result) = check(store, &row.check_id)? else { return Ok(None) };
    if result.state() != CheckState::Checked {
        return Ok(None);
    }

    let version = checker::version(store, assignment.id(), result.version)?;
    let scores_criteria = assignment.rubric && checker::settings(&version).scores() == CheckScores::Criteria;
    if !scores_criteria {
        return Ok(None);
    }

    criterion_points(store, assignment, &version, &result).map(Some)
}

/// Returns the points for each rubric criterion that is scored by tests. If a criterion's tests are missing from the
/// result, a person has to score that criterion.
fn criterion_points(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    version: &CheckerVersionRecord,
    result: &CheckRecord,
) -> StoreResult<BTreeMap<String, i64>> {
    let has_total = result.total > 0;
    let is_unconfirmed = version.total_source() == TotalSource::Assignment && result.max_score < result.total;
    if result.lacks_total || (!is_unconfirmed && result.max_score < result.total) {
        return Ok(BTreeMap::new());
    }

    let settings = checker::settings(version);
    let report = store.get(tables::CheckReports, &result.check_id)?;
    let tests = report.and_then(|report| report.report).unwrap_or_default().tests;
    let rubric = rubric::record(store, assignment)?;

    let mut given = BTreeMap::new();
    for criterion in &rubric.criteria {
        let Some(mapping) = settings.criteria.iter().find(|it| it.criterion == criterion.key) else { continue };

        let selected: Vec<_> = mapping.tests.iter().map(|name| select_tests(&tests, name)).collect();
        if has_total && selected.iter().any(Vec::is_empty) {
            continue;
        }

        let indices: BTreeSet<usize> = selected.into_iter().flatten().collect();
        let meant = indices.iter().map(|&index| &tests[index]);
        let earned: i64 = meant.clone().map(|test| test.score).sum();
        let possible: i64 = meant.map(|test| test.max_score).sum();

        // The total value of all the tests is unknown, so never scale up the scores of those tests that did run.
        let possible = if is_unconfirmed && possible > 0 { criterion.points.max(possible) } else { possible };
        if let Some(points) = points::share(earned, possible, criterion.points) {
            given.insert(criterion.key.clone(), points.min(criterion.points));
        }
    }
    Ok(given)
}

/// Returns the indices of the tests with this name, number or tag. If there are none, `name` is taken as a pattern.
fn select_tests(tests: &[TestResult], name: &str) -> Vec<usize> {
    let labels = |index: usize| tests[index].tags.iter().chain([&tests[index].number]).map(String::as_str);

    let is_named = |&index: &usize| tests[index].name == name || labels(index).any(|label| label == name);
    let named: Vec<usize> = (0..tests.len()).filter(is_named).collect();
    if !named.is_empty() {
        return named;
    }

    (0..tests.len()).filter(|&index| test_names::selects(name, &tests[index].name, labels(index))).collect()
}

/// Enters `score` as the grade. If `score` is `None`, removes the grade that the checker gave this attempt. Never
/// changes a grade that a person has set.
///
/// If `is_partial`, the tests that ran are worth less than the total, and the work stays in the grading queue.
fn set_grade(tx: &mut Tx<'_, '_>, work: &Work<'_>, score: Option<i64>, is_partial: bool) -> Result<()> {
    let assignment = work.assignment;
    let user_id = work.student.user_id();
    let before = grade::grade(&*tx.store, assignment.id(), user_id)?;
    if before.as_ref().is_some_and(|before| !grade::is_machine_graded(before)) {
        return Ok(());
    }

    let checker_grade = before.as_ref().filter(|it| grade::is_by_checker(it) && it.attempt == work.attempt);
    let Some(score) = score else {
        return checker_grade.map_or(Ok(()), |grade| withdraw(tx, work, grade));
    };
    if checker_grade.is_some_and(|own| own.raw_score == Some(score)) {
        return Ok(());
    }

    let marking = marking::read(&*tx.store, assignment, user_id, work.attempt)?;
    let given = NewGrade {
        score,
        feedback: comment(before.as_ref()).cloned().unwrap_or_default(),
        attempt: work.attempt,
        waive_late: marking.is_some_and(|marking| marking.waive_late),
        grader_user_id: String::new(),
        adjusted_by_user_id: String::new(),
        by_rubric: false,
        is_individual: before.as_ref().is_some_and(|it| it.own),
        may_post: true,
        action: "grade.check",
        reason: &work.reason,
        cause: work.cause,
    };
    grading::enter(tx, work.course, assignment, &work.student, given, before.as_ref())?;

    let is_superseded = effective_attempt::attempt(&*tx.store, assignment.id(), user_id)? != work.attempt;
    Ok(counts::set_needs_grading(tx, assignment, user_id, is_partial || is_superseded)?)
}

/// Returns the feedback that a person added to an automatic score. It outlasts new test results.
pub(super) fn comment(before: Option<&GradeRecord>) -> Option<&String> {
    before.filter(|it| it.attempt > 0).map(|it| &it.feedback)
}

/// Removes the grade that the checker gave.
pub(crate) fn withdraw(tx: &mut Tx<'_, '_>, work: &Work<'_>, before: &GradeRecord) -> Result<()> {
    let Work { course, assignment, student, reason, .. } = work;
    if settle::remove_grade(tx, assignment, student.user_id(), Some(before), work.cause)? {
        Report { student, action: "grade.check", reason }.write_removal(tx, course, assignment, before)?;
        if let Some(comment) = comment(Some(before)) {
            usage::free_text(tx, course.id(), None, comment.len())?;
        }
    }

    settle::work_changed(tx, assignment, student.user_id(), Cause::Rules)
}
