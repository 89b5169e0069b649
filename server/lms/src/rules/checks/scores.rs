//! Derives grades from check results.
//!
//! Grades and rubric scores that a person has set are never overwritten. Only the result of the counted attempt affects
//! the grade.

use std::collections::BTreeMap;

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, CheckRecord, CheckerVersionRecord, CourseRecord, Words};
use lectern_proto::v1::{CheckScores, CheckState, CountsBecause, EventKind, PersonRef, TestResult, TotalSource};

use crate::access::context::{Audience, Tx};
use crate::records::assignment::points_possible;
use crate::records::checks::{best, check, checker, of_attempt, total};
use crate::records::{effective_attempt, grade, marking, rubric};
use crate::rules::checks::marks;
use crate::rules::grading::{self, NewGrade};
use crate::rules::{anonymity, audit, counts, level9, settle};
use crate::store::keys::key1;
use crate::store::refusal::Result;
use crate::store::words::trail;
use crate::store::{Store, StoreExt, StoreResult, lookup, tables};

/// The student's attempt whose grade is being updated.
pub(crate) struct Work<'a> {
    pub(crate) course: &'a CourseRecord,
    pub(crate) assignment: &'a AssignmentRecord,
    pub(crate) student: PersonRef,
    pub(crate) attempt: u32,
    /// The reason to record in the audit trail.
    pub(crate) reason: Words,
}

/// Updates a student's grade from the result of their counted attempt. Changes nothing if there is no new result.
pub(crate) fn update_grade(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &str,
) -> Result<()> {
    let Some(checker_record) = checker::of(&*tx.store, assignment)?.filter(|checker| !checker.stopped) else {
        return Ok(());
    };
    let assignment_id = &*assignment.assignment_id;
    let attempt = counted_attempt(tx, assignment, user_id)?;
    let Some(row) = of_attempt(&*tx.store, assignment_id, user_id, attempt)? else { return Ok(()) };
    let result = check(&*tx.store, &row.check_id)?;
    if result.as_ref().is_some_and(|result| result.state() != CheckState::Checked) {
        return Ok(());
    }
    let version = result.as_ref().map_or(checker_record.version, |result| result.version);
    let version = checker::version(&*tx.store, assignment_id, version)?;
    let settings = checker::settings(&version);
    let work = Work {
        course,
        assignment,
        student: lookup::person(&*tx.store, user_id)?,
        attempt,
        reason: trail::checked_by(&version.version),
    };
    let result_for = |scores: CheckScores| result.as_ref().filter(|_| settings.scores() == scores);
    if let Some(result) = result_for(CheckScores::Criteria) {
        let by_criterion = criterion_points(&*tx.store, assignment, &version, result)?;
        return marks::fill(tx, &work, &by_criterion);
    }
    marks::fill(tx, &work, &BTreeMap::new())?;
    let Some(result) = result_for(CheckScores::Grade) else { return set_grade(tx, &work, None, false) };
    // Results recorded before checkers had fixed totals keep their existing grades.
    let has_total = result.total > 0;
    let is_other_scale = version.total_source() == TotalSource::Assignment && result.total > version.total;
    if has_total && (assignment.rubric || is_other_scale) {
        return Ok(());
    }
    let score = points::share(result.score, total::of_check(result), points_possible(assignment));
    let is_partial = (1..result.total).contains(&result.max_score);
    set_grade(tx, &work, score.map(|score| score.min(grade::max_score(assignment))), is_partial)
}

/// Returns the attempt that counts. If the checker counts the best result, or did so until now, this function first
/// reselects the attempt and stores the selection.
fn counted_attempt(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, user_id: &str) -> Result<u32> {
    let assignment_id = &*assignment.assignment_id;
    if settle::is_active(&*tx.store)? {
        settle::work_changed(tx, assignment, user_id, false)?;
        return Ok(effective_attempt::attempt(&*tx.store, assignment_id, user_id)?);
    }
    let current = effective_attempt::of(&*tx.store, assignment_id, user_id)?;
    let is_best = best::attempt(&*tx.store, assignment_id, user_id)?.is_some();
    let should_reselect = match current.counted.because() {
        CountsBecause::Chosen => false,
        CountsBecause::Kept => true,
        _ => is_best,
    };
    if !should_reselect {
        return Ok(current.counted.attempt);
    }
    let record = effective_attempt::select_automatically(&*tx.store, assignment_id, user_id, &current, 0)?;
    Ok(level9::what_counts::set_counted(tx, assignment, user_id, record)?.1.counted.attempt)
}

/// Returns an attempt's rubric total, or `None` unless its tests alone score every criterion.
pub(crate) fn rubric_total(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &str,
    attempt: u32,
) -> StoreResult<Option<i64>> {
    let Some(row) = of_attempt(store, &assignment.assignment_id, user_id, attempt)? else { return Ok(None) };
    let result = check(store, &row.check_id)?.filter(|result| result.state() == CheckState::Checked);
    let Some(result) = result else { return Ok(None) };
    let version = checker::version(store, &assignment.assignment_id, result.version)?;
    let is_edited = marking::read(store, assignment, user_id, attempt)?.is_some_and(|it| {
        it.adjustment != 0 || it.waive_late || it.marks.iter().any(|mark| !mark.grader_user_id.is_empty())
    });
    if is_edited || !assignment.rubric || checker::settings(&version).scores() != CheckScores::Criteria {
        return Ok(None);
    }
    let by_criterion = criterion_points(store, assignment, &version, &result)?;
    let criteria = rubric::record(store, assignment)?.criteria;
    let sum: Option<i64> = criteria.iter().map(|criterion| by_criterion.get(&criterion.key).copied()).sum();
    Ok(sum.map(|sum| sum.clamp(0, grade::max_score(assignment))))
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
    let is_default_total = has_total && version.total_source() == TotalSource::Assignment;
    if !is_default_total && result.max_score < result.total {
        return Ok(BTreeMap::new());
    }
    let settings = checker::settings(version);
    let report = store.record(tables::CheckReports, &key1(&result.check_id))?;
    let tests = report.and_then(|report| report.report).unwrap_or_default().tests;
    let rubric = rubric::record(store, assignment)?;
    let mut given = BTreeMap::new();
    for criterion in &rubric.criteria {
        let Some(mapping) = settings.criteria.iter().find(|it| it.criterion == criterion.key) else { continue };
        let is_named =
            |test: &TestResult, name: &String| *name == test.name || *name == test.number || test.tags.contains(name);
        if has_total && !mapping.tests.iter().all(|name| tests.iter().any(|test| is_named(test, name))) {
            continue;
        }
        let meant = tests.iter().filter(|test| mapping.tests.iter().any(|name| is_named(test, name)));
        let (earned, possible) =
            meant.fold((0, 0), |(earned, possible), test| (earned + test.score, possible + test.max_score));
        // The total value of all the tests is unknown, so never scale up the scores of those tests that did run.
        let possible = if is_default_total && possible > 0 { criterion.points.max(possible) } else { possible };
        let points = points::share(earned, possible, criterion.points);
        given.extend(points.map(|points| (criterion.key.clone(), points.min(criterion.points))));
    }
    Ok(given)
}

/// Enters `score` as the grade. If `score` is `None`, removes the grade that the checker gave this attempt. Never
/// changes a grade that a person has set.
///
/// If `is_partial`, the tests that ran are worth less than the total, and the work stays in the grading queue.
fn set_grade(tx: &mut Tx<'_, '_>, work: &Work<'_>, score: Option<i64>, is_partial: bool) -> Result<()> {
    let (assignment, user_id) = (work.assignment, &*work.student.user_id);
    let before = grade::grade(&*tx.store, &assignment.assignment_id, user_id)?;
    if before.as_ref().is_some_and(|before| !grade::is_machine_graded(before)) {
        return Ok(());
    }
    let checker_grade = before.as_ref().filter(|it| grade::is_by_checker(it) && it.attempt == work.attempt);
    match score {
        None if checker_grade.is_some() => withdraw(tx, work),
        None => Ok(()),
        Some(score) if checker_grade.is_some_and(|own| own.entered_score == score) => Ok(()),
        Some(score) => {
            let given = NewGrade {
                score,
                feedback: String::new(),
                attempt: work.attempt,
                waive_late: false,
                grader_user_id: String::new(),
                adjusted_by_user_id: String::new(),
                by_rubric: false,
                is_individual: false,
                may_post: true,
                action: "grade.check",
                reason: &work.reason,
            };
            grading::enter(tx, work.course, assignment, &work.student, given, before.as_ref())?;
            Ok(counts::set_needs_grading(tx, assignment, user_id, is_partial)?)
        }
    }
}

/// Removes the grade that the checker gave.
pub(crate) fn withdraw(tx: &mut Tx<'_, '_>, work: &Work<'_>) -> Result<()> {
    let Work { course, assignment, student, reason, .. } = work;
    let before = grade::grade(&*tx.store, &assignment.assignment_id, &student.user_id)?;
    let entry = audit::Entry {
        course_id: &course.course_id,
        action: "grade.check",
        subject: &format!("{}/{} {}", course.slug, assignment.slug, student.username),
        before: &before.as_ref().map(grade::describe).unwrap_or_default(),
        after: &trail::no_grade(),
        reason,
    };
    anonymity::write_audit(tx, assignment, &student.user_id, entry)?;
    settle::remove_grade(tx, assignment, &student.user_id, before.as_ref())?;
    let was_posted = before.is_some_and(|before| before.posted);
    let student_id = student.user_id.clone();
    let audience = if was_posted { Audience::UserAndStaff(student_id) } else { Audience::StaffOf(student_id) };
    tx.event(EventKind::Grade, &course.course_id, &assignment.assignment_id, audience);
    if settle::is_active(&*tx.store)? {
        settle::work_changed(tx, assignment, &student.user_id, false)?;
    }
    Ok(())
}
