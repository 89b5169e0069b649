//! Takes back typed, imported or regraded scores. This is a bulk change, so it has a preview and can be undone.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{AssignmentRecord, BulkChangeRecord, CourseRecord, GradeRecord, MarkingRecord};
use lectern_proto::v1::ClearScores;

use crate::access::prelude::*;
use crate::records::origin::Origin;
use crate::records::quizzes::quiz;
use crate::records::{anonymous, effective_attempt, grade, marking, team};
use crate::requests::grading::bulk::{Change, NewGrade, Plan, find_assignment};
use crate::rules::checks::scores;
use crate::rules::rubrics::{self, score};
use crate::rules::settle::{self, Cause};
use crate::rules::{calculated_score, counts, saved_grades, waiver};
use crate::store::phrases::audit_messages;

pub(super) fn plan(view: &View<'_>, access: CourseAccess, assignment: &str, request: &ClearScores) -> Result<Plan> {
    let assignment = find_assignment(view.store, &access, assignment)?;
    if request.users.is_empty() {
        return refuse(because::nobody_to_clear());
    }
    if request.users.len() > limits::MAX_PAGE_ROWS {
        return refuse(because::too_many_grade_changes(&limits::MAX_PAGE_ROWS));
    }

    let typed = typed_grades(view, &access, &assignment, request)?;
    let mut changes = Vec::new();
    for (user_id, before) in &typed {
        let after = match team_grade(view.store, before)? {
            Some(shared) if !typed.contains_key(shared.user_id()) => {
                share(view, &access.course, &assignment, shared, user_id)?
            }
            _ => calculated_score::beneath(view, &access.course, &assignment, before)?,
        };

        let student = anonymous::person(view, &assignment, user_id)?;
        if after.is_none() && !before.feedback_file_ids.is_empty() {
            let name = if access.sees_user(view.store, user_id)? { student.username } else { request.users.join(", ") };
            return refuse(because::grade_has_files(&name));
        }

        let after = NewGrade::Cleared(after.map(Box::new));
        changes.push(Change {
            line: 0,
            user_id: user_id.clone(),
            student,
            assignment: 0,
            before: Some(before.clone()),
            after,
        });
    }
    // Ordering by user id would reveal identities under anonymous grading.
    changes.sort_by(|a, b| a.student.username.cmp(&b.student.username));

    let description = audit_messages::scores_cleared(&assignment.slug);
    Ok(Plan { changes, ..Plan::new(access, vec![assignment], "grade.clear", description) })
}

/// Returns the grades to clear: those of the named students, and of the teammates who share them.
fn typed_grades(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    request: &ClearScores,
) -> Result<BTreeMap<UserIdBuf, GradeRecord>> {
    let mut grades = BTreeMap::new();
    for name in &request.users {
        let student = anonymous::student_by_name(view, access, assignment, name)?;
        let Some(named) = grade::grade(view.store, assignment.id(), student.user_id())? else {
            return refuse(because::no_score_to_clear(&student.username, &assignment.slug));
        };
        if let Some(base_revision) = request.base_revision {
            grade::check_revision(view.store, base_revision, Some(&named))?;
        }
        if !is_typed(assignment, &named) {
            let name = &student.username;
            return refuse(if named.by_rubric {
                because::score_is_rubric_total(name)
            } else {
                because::score_is_automatic(name)
            });
        }

        if !named.own {
            for user_id in team::graded_with(view.store, assignment, named.user_id(), named.attempt)? {
                if let Some(theirs) = grade::grade(view.store, assignment.id(), &user_id)?
                    && theirs.attempt == named.attempt
                    && is_typed(assignment, &theirs)
                {
                    grades.insert(user_id, theirs);
                }
            }
        }
        grades.insert(student.user_id().to_owned(), named);
    }
    Ok(grades)
}

/// Returns true for a typed score, and for the total of a rubric that was removed since.
fn is_typed(assignment: &AssignmentRecord, grade: &GradeRecord) -> bool {
    Origin::of(grade) == Origin::Typed || grade::is_typed(assignment, grade)
}

/// If `individual` is for one team member only, returns the grade that a person gave the rest of the team.
fn team_grade(store: &dyn Store, individual: &GradeRecord) -> Result<Option<GradeRecord>> {
    if !individual.own {
        return Ok(None);
    }

    let assignment_id = individual.assignment_id();
    for user_id in team::co_submitters(store, assignment_id, individual.user_id(), individual.attempt)? {
        if let Some(theirs) = grade::grade(store, assignment_id, &user_id)?
            && !theirs.own
            && theirs.attempt == individual.attempt
            && Origin::of(&theirs).is_person()
        {
            return Ok(Some(theirs));
        }
    }
    Ok(None)
}

/// Returns the team's grade with the late penalty of `user_id`.
fn share(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    shared: GradeRecord,
    user_id: &UserId,
) -> Result<Option<GradeRecord>> {
    let copy = GradeRecord {
        user_id: user_id.into(),
        imported_score: None,
        given_revision: None,
        restored_revision: None,
        ..shared
    };
    settle::derived(view, course, assignment, copy, Cause::Grader)
}

/// Returns true if `change` cleared scores, and no person has scored this work since. The cleared score would have
/// overridden whatever the rules, the tests or a quiz gave meanwhile, so an undo may replace that.
pub(super) fn is_still_cleared(
    store: &dyn Store,
    change: &BulkChangeRecord,
    assignment: &AssignmentRecord,
    current: Option<&GradeRecord>,
) -> StoreResult<bool> {
    // A phrase's name never changes, so it identifies the kind of change.
    let clearing = audit_messages::scores_cleared(&assignment.slug).phrase;
    if change.what_words.as_ref().is_none_or(|words| words.phrase != clearing) {
        return Ok(false);
    }

    let Some(current) = current else { return Ok(true) };
    if Origin::of(current).is_person() {
        return Ok(false);
    }

    // A quiz's grade is automatic even if a person has scored its written answers.
    let marks = marking::read(store, assignment, current.user_id(), current.attempt)?.unwrap_or_default().marks;
    Ok(marks.iter().all(|mark| mark.grader_user_id.is_empty() || mark.marked_at_ms <= change.at_ms))
}

/// Replaces the `typed` grade with `planned`, and returns the grade that the student has afterwards.
pub(super) fn write(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    typed: &GradeRecord,
    planned: Option<&GradeRecord>,
) -> Result<Option<GradeRecord>> {
    let user_id = typed.user_id();
    restore_marking(tx, assignment, typed, planned)?;
    if typed.own {
        rubrics::marking::rejoin_team(tx, assignment, user_id, typed.attempt)?;
    }

    if let Some(planned) = planned {
        let record = GradeRecord {
            course_id: typed.course_id.clone(),
            assignment_id: typed.assignment_id.clone(),
            member_user_ids: typed.member_user_ids.clone(),
            revision: typed.revision + 1,
            graded_at_ms: tx.now_ms(),
            ..saved_grades::with_current_details(planned.clone(), Some(typed))
        };
        let entered = settle::enter(tx, course, assignment, record, Cause::Grader)?;

        let counted = effective_attempt::attempt(&*tx.store, assignment.id(), user_id)?;
        counts::set_needs_grading(tx, assignment, user_id, entered.attempt != counted)?;
        settle::work_changed(tx, assignment, user_id, Cause::Rules)?;
    } else {
        settle::remove_grade(tx, assignment, user_id, Some(typed), Cause::Grader)?;
        settle::grade_removed(tx, assignment, user_id)?;
    }

    scores::restore_grade(tx, course, assignment, user_id)?;
    grade::grade(&*tx.store, assignment.id(), user_id)
}

/// Ends the waiver that a final score brought, and moves the feedback to a rubric's total that takes its place.
fn restore_marking(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    typed: &GradeRecord,
    planned: Option<&GradeRecord>,
) -> Result<()> {
    if typed.waived_by_final && !quiz::is_quiz(assignment) {
        waiver::put(tx, assignment, typed, false)?;
    }

    let Some(stored) = marking::read(&*tx.store, assignment, typed.user_id(), typed.attempt)? else { return Ok(()) };
    if !score::is_from_marking(planned, &stored) {
        return Ok(());
    }

    let restored = MarkingRecord {
        feedback: String::new(),
        waive_late: planned.is_some_and(|total| total.late_waived),
        overall_revision: stored.overall_revision + 1,
        ..stored.clone()
    };
    Ok(score::put(tx, Some(&stored), &restored)?)
}
