//! Applies a curve or other rule to an assignment's grades. Only instructors can apply rules.

use lectern_grading::curve::Rule;
use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord, Words};
use lectern_proto::v1::{GradeRule, grade_rule::How};

use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::{absence, anonymous, curves, grade, missed_work, submission};
use crate::requests::grading::bulk::curves::{like_class, new_curve, plan_scaling};
use crate::requests::grading::bulk::{Change, NewGrade, Plan, find_assignment};
use crate::rules::settle::{self, Cause};
use crate::store::phrases;
use crate::store::phrases::{Value, audit_messages, names};

/// The name of a rule in the audit trail.
pub(super) const ACTION: &str = "grade.adjust";
/// The most students that a curve can leave out by name.
const MAX_LEFT_OUT: usize = 50;

/// A student that the rule applies to, with their current grade.
pub(super) struct Student {
    pub(super) user_id: UserIdBuf,
    pub(super) grade: Option<GradeRecord>,
    /// Whether the student has left the course. A curve reaches their score, but doesn't depend on it.
    pub(super) has_left: bool,
}

pub(crate) fn plan(view: &View<'_>, access: CourseAccess, assignment: &str, rule: &GradeRule) -> Result<Plan> {
    access.require_instructor()?;
    let assignment = find_assignment(view.store, &access, assignment)?;
    let Some(how) = rule.how else {
        return refuse(because::no_rule());
    };
    check(&assignment, how, rule)?;

    let students = students(view, &access, &assignment, rule)?;
    let description = phrases::joined(": ", vec![assignment.slug.to_words(), describe_rule(how, rule)]);
    let mut plan = Plan::new(access, vec![assignment], ACTION, description);
    let are_named = !rule.users.is_empty();
    match how {
        How::LikeClass(_) => like_class::plan(view, &mut plan, students, are_named)?,
        How::Missing(score) => score_missing_work(view, &mut plan, students, score, are_named)?,
        How::ScaleFrom(former) => {
            scale(view, &mut plan, students, former)?;
            if !are_named && rule.section.is_empty() {
                plan_scaling(view, &mut plan, former)?;
            }
        }
        How::Add(by) => curve(view, &mut plan, &students, Rule::Add(by), rule)?,
        How::Highest(target) => curve(view, &mut plan, &students, Rule::Highest(target), rule)?,
        How::Mean(target) => curve(view, &mut plan, &students, Rule::Mean(target), rule)?,
        How::AtLeast(least) => curve(view, &mut plan, &students, Rule::AtLeast(least), rule)?,
    }

    // Sort by displayed username. Ordering by user id would reveal identities under anonymous grading.
    plan.changes.sort_by(|a, b| a.student.username.cmp(&b.student.username));
    Ok(plan)
}

fn check(assignment: &AssignmentRecord, how: How, rule: &GradeRule) -> Result<()> {
    match how {
        How::Add(by) => validate::points(&names::added_points(), by.saturating_abs())?,
        How::LikeClass(true) => {}
        How::LikeClass(false) => return refuse(because::no_rule()),
        How::ScaleFrom(former) => validate::points("scale_from", former)?,
        How::Highest(score) | How::Mean(score) | How::AtLeast(score) | How::Missing(score) => {
            grade::check_score(assignment, score)?;
        }
    }

    if how == How::Highest(0) || how == How::Mean(0) {
        return refuse(because::scaled_to_nothing());
    }
    if how == How::ScaleFrom(0) {
        return refuse(because::scaled_from_nothing());
    }
    if !rule.section.is_empty() {
        if !rule.users.is_empty() {
            return refuse(because::section_and_students());
        }
        if anonymous::is_active(assignment) {
            return refuse(because::section_of_anonymous_work(&assignment.slug));
        }
    }

    let is_new_curve = matches!(how, How::Add(_) | How::Highest(_) | How::Mean(_) | How::AtLeast(_));
    let can_except = is_new_curve && rule.users.is_empty();
    if (rule.skip_zeros && !is_new_curve) || (!rule.except_users.is_empty() && !can_except) {
        return refuse(because::left_out_of_other_rule());
    }
    if rule.except_users.len() > MAX_LEFT_OUT {
        return refuse(because::too_many_left_out(&MAX_LEFT_OUT));
    }
    validate::points("round_to", rule.round_to)
}

/// Returns the named students, or else all students in the rule's section or in the course.
fn students(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    rule: &GradeRule,
) -> Result<Vec<Student>> {
    let named = &rule.users;
    let section_id = sections::resolve_optional(view.store, &access.course, &rule.section)?;

    let mut user_ids: Vec<String> = Vec::new();
    if named.is_empty() {
        paging::each(view.store, tables::Enrollments, access.course.id(), limits::STUDENTS_COUNTED, |it| {
            if access.sees(&it) && section_id.as_ref().is_none_or(|id| sections::contains(&it, id)) {
                user_ids.push(it.user_id);
            }
            Ok(())
        })?;
    }

    if named.len() > limits::MAX_PAGE_ROWS {
        return refuse(because::too_many_named_for_rule(&limits::MAX_PAGE_ROWS));
    }

    for name in named {
        let user_id = anonymous::student_by_name(view, access, assignment, name)?.user_id;
        if !user_ids.contains(&user_id) {
            user_ids.push(user_id);
        }
    }

    let student = |user_id: UserIdBuf| {
        let grade = grade::grade(view.store, assignment.id(), &user_id)?;
        let member = enrollment::find(view.store, assignment.course_id(), &user_id)?.unwrap_or_default();
        Ok(Student { user_id, grade, has_left: !enrollment::is_graded_student(&member) })
    };
    user_ids.into_iter().map(UserIdBuf::new).map(student).collect()
}

fn curve(view: &View<'_>, plan: &mut Plan, students: &[Student], how: Rule, rule: &GradeRule) -> Result<()> {
    let mean = new_curve::plan(view, plan, students, how, rule)?;

    // Rounding and a cap can make the mean differ from the requested one.
    if let (Rule::Mean(_), Some(mean)) = (how, mean) {
        let description = describe_rule(How::Mean(mean), rule);
        plan.description = phrases::joined(": ", vec![plan.assignments[0].slug.to_words(), description]);
    }
    Ok(())
}

/// Returns true if the late rule can change the score, because its attempt was late or is a resubmission.
fn depends_on_late_rule(view: &View<'_>, grade: &GradeRecord) -> Result<bool> {
    let key = (grade.assignment_id(), grade.user_id(), grade.attempt);
    let graded = view.store.get(tables::Submissions, key)?;
    Ok(graded.is_some_and(|submission| submission.late || submission.resubmission.is_some()))
}

/// Rescales manually typed scores from the `former` maximum to the assignment's current maximum points.
fn scale(view: &View<'_>, plan: &mut Plan, students: Vec<Student>, former: i64) -> Result<()> {
    let assignment = plan.assignments[0].clone();
    let scale = |score| points::share(score, former, points_possible(&assignment)).unwrap_or(i64::MAX);
    let stored_curves = curves::read(view.store, &assignment)?;
    for Student { user_id, grade, .. } in students {
        let Some(before) = grade else { continue };
        if !grade::is_typed(&assignment, &before) {
            continue;
        }

        let raw_score = scale(before.raw_score());
        if raw_score == before.raw_score() {
            plan.unchanged += 1;
            continue;
        }

        grade::check_score(&assignment, raw_score)?;

        let scaled = curves::with_raw_score(GradeRecord { minimum: None, ..before.clone() }, raw_score);
        let after = if depends_on_late_rule(view, &before)? {
            settle::derived(view, &plan.access.course, &assignment, scaled.clone(), Cause::Grader)?.unwrap_or(scaled)
        } else {
            curves::apply(&stored_curves, &assignment, scaled)
        };
        add_change(view, plan, user_id, Some(before), after)?;
    }
    Ok(())
}

/// Gives `score` to students whose work is missing and who have no grade. If the due date is extended later, this score
/// is removed, just like a score from the missing-work policy.
fn score_missing_work(
    view: &View<'_>,
    plan: &mut Plan,
    students: Vec<Student>,
    score: i64,
    are_named: bool,
) -> Result<()> {
    let assignment = plan.assignments[0].clone();
    for student in students {
        let has_submitted = submission::attempts_used(view.store, assignment.id(), &student.user_id)? > 0;
        if student.grade.is_some() || has_submitted {
            continue;
        }
        if !are_named && !new_curve::counts(view, &assignment, &student.user_id)? {
            continue;
        }

        if !grade::is_missing(view, &plan.access.course, &assignment, &student.user_id)? {
            continue;
        }
        if student.has_left && !absence::left_after_due(view.store, &assignment, &student.user_id)? {
            continue;
        }

        let member = enrollment::find(view.store, assignment.course_id(), &student.user_id)?.unwrap_or_default();
        if !missed_work::team_submitted_without(view.store, &assignment, &member)? {
            let grade = curves::with_raw_score(GradeRecord { automatic: true, ..GradeRecord::default() }, score);
            add_change(view, plan, student.user_id, None, grade)?;
        }
    }
    Ok(())
}

fn add_change(
    view: &View<'_>,
    plan: &mut Plan,
    user_id: UserIdBuf,
    before: Option<GradeRecord>,
    after: GradeRecord,
) -> Result<()> {
    let student = anonymous::person(view, &plan.assignments[0], &user_id)?;
    let after = NewGrade::Grade(Box::new(after));
    plan.changes.push(Change { line: 0, user_id, student, assignment: 0, before, after });
    Ok(())
}

fn describe_rule(how: How, rule: &GradeRule) -> Words {
    let points = points::format;
    let description = match how {
        How::Add(by) if by < 0 => audit_messages::points_less(&points(-by)),
        How::Add(by) => audit_messages::points_more(&points(by)),
        How::Highest(target) => audit_messages::scaled_to_highest(&points(target)),
        How::Mean(target) => audit_messages::scaled_to_mean(&points(target)),
        How::ScaleFrom(former) => audit_messages::scaled_from(&points(former)),
        How::LikeClass(_) => audit_messages::curved_like_class(),
        How::AtLeast(least) => audit_messages::at_least(&points(least)),
        How::Missing(score) => audit_messages::points_for_missing_work(&points(score)),
    };

    let mut parts = vec![description];
    if !rule.users.is_empty() {
        parts.push(audit_messages::for_students(&rule.users.len()));
    } else if !rule.section.is_empty() {
        parts.push(audit_messages::for_one_section(&rule.section));
    }
    if rule.skip_zeros {
        parts.push(audit_messages::without_zeros());
    }
    if !rule.except_users.is_empty() {
        parts.push(audit_messages::except_students(&rule.except_users.len()));
    }
    if parts.len() == 1 { parts.remove(0) } else { phrases::joined(", ", parts) }
}
