//! Applies a curve or other rule to an assignment's grades. Only instructors can apply rules.

use lectern_grading::{
    curve::{CENT, Curve, Rule},
    points,
};
use lectern_proto::internal::v1::{AssignmentRecord, EnrollmentRecord, FrozenRecord, GradeRecord, Words};
use lectern_proto::v1::{GradeRule, grade_rule::How};

use crate::access::actor::CourseAccess;
use crate::access::context::View;
use crate::access::{enrollment, sections};
use crate::records::assignment::points_possible;
use crate::records::audience;
use crate::records::origin::Origin;
use crate::records::{absence, anonymous, curves, grade, missed_work, submission};
use crate::requests::grading::bulk::left_out::{self, LeftOut};
use crate::requests::grading::bulk::new_curve::NewCurve;
use crate::requests::grading::bulk::{Change, NewGrade, Plan, find_assignment, kept_curves, like_class};
use crate::rules::quizzes;
use crate::rules::settle;
use crate::rules::settle::Cause;
use crate::store::phrases;
use crate::store::phrases::{Value, audit_messages, because, names};
use crate::store::prelude::*;
use crate::store::refusal::{Result, refuse};
use crate::store::{StoreExt, limits, paging, tables, validate};

/// The name of a rule in the audit trail.
pub(super) const ACTION: &str = "grade.adjust";

/// A student that the rule applies to, with their current grade.
struct Student {
    user_id: UserIdBuf,
    grade: Option<GradeRecord>,
    /// Whether the student has left the course. A curve reaches their score, but doesn't depend on it.
    has_left: bool,
}

pub(crate) fn plan(view: &View<'_>, access: CourseAccess, assignment: &str, rule: &GradeRule) -> Result<Plan> {
    access.require_instructor()?;
    let assignment = find_assignment(view.store, &access, assignment)?;
    let Some(how) = rule.how else {
        return refuse(because::no_rule());
    };
    check(&assignment, how, rule)?;

    let students = students(view, &access, &assignment, rule, matches!(how, How::ScaleFrom(_)))?;
    let description = phrases::joined(": ", vec![assignment.slug.to_words(), describe_rule(how, rule)]);
    let mut plan = Plan::new(access, vec![assignment], ACTION, description);
    match how {
        How::LikeClass(_) => {
            let grades = students.into_iter().filter_map(|student| student.grade).collect();
            like_class::plan(view, &mut plan, grades, !rule.users.is_empty())?;
        }
        How::Missing(score) => score_missing_work(view, &mut plan, students, score)?,
        How::ScaleFrom(former) => scale(view, &mut plan, students, former)?,
        How::Add(by) => curve(view, &mut plan, students, Rule::Add(by), rule)?,
        How::Highest(target) => curve(view, &mut plan, students, Rule::Highest(target), rule)?,
        How::Mean(target) => curve(view, &mut plan, students, Rule::Mean(target), rule)?,
        How::AtLeast(least) => curve(view, &mut plan, students, Rule::AtLeast(least), rule)?,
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
    left_out::check(how, rule)?;
    validate::points("round_to", rule.round_to)
}

/// Returns the named students, or else all students in the rule's section or in the course.
fn students(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    rule: &GradeRule,
    with_excused: bool,
) -> Result<Vec<Student>> {
    let named = &rule.users;
    let section_id = sections::resolve_optional(view.store, &access.course, &rule.section)?;

    let mut user_ids: Vec<String> = Vec::new();
    if named.is_empty() {
        paging::each(view.store, tables::Enrollments, access.course.id(), limits::STUDENTS_COUNTED, |it| {
            if access.sees(&it)
                && section_id.as_ref().is_none_or(|id| sections::contains(&it, id))
                && (with_excused || !is_left_out(view, assignment, &it)?)
            {
                user_ids.push(it.user_id);
            }
            Ok(())
        })?;
    }

    if named.len() > limits::MAX_PAGE_ROWS {
        let max = limits::MAX_PAGE_ROWS;
        return refuse(because::too_many_named_for_rule(&max));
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

/// Returns true if a course-wide rule should skip this student because they are excused. Excused work doesn't count, so
/// it shouldn't affect the mean.
///
/// Under anonymous grading nobody is skipped, since skipping an excused student would reveal their anonymous number.
fn is_left_out(view: &View<'_>, assignment: &AssignmentRecord, student: &EnrollmentRecord) -> Result<bool> {
    if !audience::includes(view.store, assignment, student.user_id())? {
        return Ok(true);
    }

    let row = audience::row(view.store, student.course_id(), std::slice::from_ref(assignment), student.user_id())?;
    Ok(row.cell(assignment.number).excused && !anonymous::is_active(assignment))
}

/// Applies a curve to the existing scores. Students without a grade are skipped.
fn curve(view: &View<'_>, plan: &mut Plan, students: Vec<Student>, how: Rule, rule: &GradeRule) -> Result<()> {
    let assignment = plan.assignments[0].clone();
    let left_out = LeftOut::of(view, plan, rule)?;
    let is_other = |student: &Student| student.grade.as_ref().is_some_and(|grade| left_out.contains(grade));
    let (others, students): (Vec<_>, Vec<_>) = students.into_iter().partition(is_other);
    let enrolled = students.iter().filter(|student| !student.has_left);
    let measured: Vec<&GradeRecord> = enrolled.filter_map(|student| student.grade.as_ref()).collect();

    let section_id = sections::resolve_optional(view.store, &plan.access.course, &rule.section)?.unwrap_or_default();
    let is_for_class = rule.users.is_empty() && section_id.is_empty();
    let new_curve =
        NewCurve { rule: how, is_for_class, section_id: &section_id, left_out: &left_out, class_size: measured.len() };
    let is_repeat = measured.iter().any(|grade| new_curve.replaces(grade).is_some());

    // A score for missing work keeps no curve that could be replaced. The earlier curve is already part of it.
    let replaced_at_ms = new_curve.replaced_at_ms(view, &measured)?;
    let is_settled = |it: &GradeRecord| Origin::of(it) == Origin::Missing && Some(it.graded_at_ms) <= replaced_at_ms;
    let (settled, open): (Vec<_>, Vec<_>) = measured.into_iter().partition(|grade| is_settled(grade));
    let settled: Vec<i64> = settled.into_iter().map(grade::score).collect();
    let class: Vec<i64> = open.iter().map(|grade| new_curve.base_score(view, plan, grade)).collect::<Result<_>>()?;

    let curve = Curve {
        rule: how,
        max_score: rule.within_possible.then(|| points_possible(&assignment)),
        step: if rule.round_to == 0 { CENT } else { rule.round_to },
    };
    let Some(fixed) = curve.fix_beside(&class, &settled) else {
        let slug = &assignment.slug;
        let has_no_scores = class.is_empty();
        return refuse(if has_no_scores {
            because::nobody_to_scale(&slug)
        } else {
            because::only_zeros_to_scale(&slug)
        });
    };

    if matches!(how, Rule::Mean(_)) {
        // Record the actual mean. Rounding and capping at the maximum points can make it differ from the requested
        // mean.
        let class_after: Vec<i64> = class.iter().map(|score| fixed.apply(*score)).chain(settled).collect();
        let description = describe_rule(How::Mean(mean(&class_after)), rule);
        plan.description = phrases::joined(": ", vec![assignment.slug.to_words(), description]);
    }

    for grade in others.into_iter().filter_map(|student| student.grade) {
        new_curve.plan_left_out(view, plan, grade)?;
    }

    for Student { user_id, grade, has_left } in students {
        let Some(before) = grade else { continue };
        if is_settled(&before) {
            plan.unchanged += 1;
            continue;
        }

        if is_for_missing_work(view, plan, &before)? {
            plan.missing_work += 1;
        }
        if (before.curved.is_some() || before.quiz_curve.is_some()) && new_curve.replaces(&before).is_none() {
            plan.already_curved += 1;
        }

        let mut score = fixed.apply(new_curve.base_score(view, plan, &before)?);
        if has_left {
            score = score.min(grade::max_score(&assignment).max(grade::score(&before)));
        }

        let is_changed = score != grade::score(&before);
        if is_changed {
            grade::check_score(&assignment, score)?;
        }

        if kept_curves::can_keep(&before) {
            new_curve.plan(view, plan, before, fixed, is_repeat)?;
            continue;
        }

        let entered = fixed.apply(before.entered_score);
        let after = curved(view, plan, &before, &curve, Target { score, entered })?;

        if (after.entered_score, after.points_deducted) == (before.entered_score, before.points_deducted) {
            plan.unchanged += 1;
            continue;
        }

        // An automatic score for missing work stays marked as automatic, so that the score is removed if the work is no
        // longer missing.
        let after = GradeRecord { automatic: before.automatic && before.attempt == 0, ..after };
        add_change(view, plan, user_id, Some(before), after)?;
    }
    Ok(())
}

/// Returns true if the score comes from the policy for missing work, or is a 0 that a grader gave for such work.
fn is_for_missing_work(view: &View<'_>, plan: &Plan, grade: &GradeRecord) -> Result<bool> {
    if Origin::of(grade) == Origin::Missing {
        return Ok(true);
    }

    let is_zero_for_no_work = grade.attempt == 0 && curves::raw_score(grade) == 0;
    Ok(is_zero_for_no_work && grade::is_missing(view, &plan.access.course, &plan.assignments[0], grade.user_id())?)
}

/// What a curve makes of one grade.
#[derive(Clone, Copy)]
struct Target {
    /// The curved score after the late deduction.
    score: i64,
    /// The curved score before the late deduction.
    entered: i64,
}

/// Curves a grade that can't keep its curves. The entered score becomes the grader's number plus the curve, because it
/// counts again if the lateness is forgiven. If the late rule then leaves less than the target, the deduction is reduced
/// and the grade is frozen.
fn curved(view: &View<'_>, plan: &Plan, before: &GradeRecord, curve: &Curve, target: Target) -> Result<GradeRecord> {
    let course = &plan.access.course;
    let assignment = &plan.assignments[0];
    let is_priced = grade::follows_rules(before) && before.attempt > 0 && is_late(view, before)?;
    let gain = target.score - grade::score(before);
    let entered = match curve.rule {
        Rule::Add(_) | Rule::AtLeast(_) => target.entered,
        // A factor moves the entered score by at least the gain, and by at most that factor.
        Rule::Highest(_) | Rule::Mean(_) if is_priced && gain != 0 => {
            let moved = before.entered_score + gain;
            let exact = settle::score_before_deduction(view, course, assignment, before, target.score)?;
            exact.unwrap_or(target.entered).clamp(moved.min(target.entered), moved.max(target.entered))
        }
        Rule::Highest(_) | Rule::Mean(_) => before.entered_score + gain,
    };

    let max_score = curve.max_score.unwrap_or(grade::max_score(assignment)).max(before.entered_score);
    let entered_score = entered.min(max_score).max(target.score);
    let mut after = GradeRecord { entered_score, points_deducted: entered_score - target.score, ..before.clone() };
    if is_priced && (gain != 0 || entered_score != before.entered_score) {
        let typed = GradeRecord { automatic: false, grader_user_id: view.actor.user_id().into(), ..after.clone() };
        let priced = settle::derived(view, course, assignment, typed, Cause::Grader)?;
        match priced.filter(|it| it.frozen.is_none() && it.points_deducted <= after.points_deducted) {
            Some(priced) => after.points_deducted = priced.points_deducted,
            None => after.frozen = Some(FrozenRecord::default()),
        }
    }

    // A floor is no adjustment, which would be added to later rubric scores.
    let is_floor = matches!(curve.rule, Rule::AtLeast(_));
    let quiz_curve =
        if is_floor { None } else { quizzes::curves::after_curve(assignment, before, entered_score, curve.max_score) };
    Ok(GradeRecord { by_rubric: before.by_rubric && !is_floor, quiz_curve, ..after })
}

/// Returns true if the graded attempt was late according to its receipt.
fn is_late(view: &View<'_>, grade: &GradeRecord) -> Result<bool> {
    let key = (grade.assignment_id(), grade.user_id(), grade.attempt);
    Ok(view.store.get(tables::Submissions, key)?.is_some_and(|submission| submission.late))
}

/// Rescales manually typed scores from the `former` maximum to the assignment's current maximum points.
fn scale(view: &View<'_>, plan: &mut Plan, students: Vec<Student>, former: i64) -> Result<()> {
    let assignment = plan.assignments[0].clone();
    let scale = |score| points::share(score, former, points_possible(&assignment)).unwrap_or(i64::MAX);
    for Student { user_id, grade, .. } in students {
        let Some(before) = grade else { continue };
        if !grade::is_typed(&assignment, &before) {
            continue;
        }

        let entered_score = scale(curves::raw_score(&before));
        if scale(before.entered_score) == before.entered_score {
            plan.unchanged += 1;
            continue;
        }

        grade::check_score(&assignment, entered_score)?;

        let curved = curves::scaled(&before, former, points_possible(&assignment));
        let unpriced = GradeRecord { points_deducted: 0, quiz_curve: None, ..before.clone() };
        let mut after = curves::with_raw_score(unpriced, entered_score, curved);
        curves::scale_dropped(&mut after, former, points_possible(&assignment));
        if is_late(view, &before)? {
            let priced = settle::derived(view, &plan.access.course, &assignment, after.clone(), Cause::Grader)?;
            after.frozen = priced.as_ref().map_or(before.frozen, |priced| priced.frozen);
            after.points_deducted = priced.map_or(0, |priced| priced.points_deducted);
            if !grade::follows_rules(&before) {
                after.points_deducted = after.points_deducted.min(scale(before.points_deducted));
            }
        }

        if after.curved.is_some() {
            after = settle::apply_curves(view, &plan.access.course, &assignment, after)?;
        }
        add_change(view, plan, user_id, Some(before), after)?;
    }
    Ok(())
}

/// Returns the mean, rounded to a hundredth of a point. `scores` must not be empty.
fn mean(scores: &[i64]) -> i64 {
    let sum = scores.iter().sum::<i64>();
    let count = i64::try_from(scores.len()).unwrap_or(i64::MAX);
    (2 * sum + count * CENT) / (2 * count * CENT) * CENT
}

/// Gives `score` to students whose work is missing and who have no grade. If the due date is extended later, this score
/// is removed, just like a score from the missing-work policy.
fn score_missing_work(view: &View<'_>, plan: &mut Plan, students: Vec<Student>, score: i64) -> Result<()> {
    let assignment = plan.assignments[0].clone();
    for student in students {
        let has_submitted = submission::attempts_used(view.store, assignment.id(), &student.user_id)? > 0;
        if student.grade.is_some() || has_submitted {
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
            let grade = GradeRecord { entered_score: score, automatic: true, ..GradeRecord::default() };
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
