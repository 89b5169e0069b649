//! Adds a curve to an assignment.
//!
//! A curve to a mean or a top score is measured once, and then keeps its factor. Otherwise a make-up would change
//! everybody's score. A section's curve is for that day's members, so later moves don't matter.

use lectern_grading::curve::{CENT, Curve, Effect, FixedCurve, Rule};
use lectern_proto::internal::v1::{AssignmentRecord, CurveRecord};
use lectern_proto::v1::GradeRule;

use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::origin::Origin;
use crate::records::{anonymous, audience, curves, grade};
use crate::requests::grading::bulk::Plan;
use crate::requests::grading::bulk::rule::Student;
use crate::store::phrases::rows;

/// Plans a curve for `students`. Returns their mean afterwards, unless they already have the curve or no scores.
pub(in crate::requests::grading::bulk) fn plan(
    view: &View<'_>,
    plan: &mut Plan,
    students: &[Student],
    how: Rule,
    rule: &GradeRule,
) -> Result<Option<i64>> {
    let assignment = plan.assignments[0].clone();
    let mut record = curves::read(view.store, &assignment)?;
    let mut curve = audience_of(view, plan, students, rule)?;

    let repeated: Vec<_> = record.curves.iter().filter(|it| is_repeat(it, &curve, how, &assignment)).collect();
    if !repeated.is_empty() && !rule.again {
        // Of named students, those who don't have the curve yet still get it.
        let lacks_it = |user_id: &String| !repeated.iter().any(|it| curves::is_for(it, UserId::new(user_id)));
        curve.user_ids.retain(lacks_it);
        plan.is_repeated_curve = rule.users.is_empty() || curve.user_ids.is_empty();
    }
    if plan.is_repeated_curve {
        plan.unchanged = students.iter().filter(|student| student.grade.is_some()).count();
        return Ok(None);
    }

    let mut reached = Vec::new();
    let mut measured = Vec::new();
    for student in students {
        let Some(grade) = &student.grade else { continue };
        let is_skipped_zero = rule.skip_zeros && grade::score(grade) == 0;
        if !curves::is_for(&curve, &student.user_id) || Origin::of(grade) == Origin::Missing || is_skipped_zero {
            let person = anonymous::person(view, &assignment, grade.user_id())?;
            plan.skip(person, 0, Some(grade), rows::left_out_of_curve());
            continue;
        }

        reached.push(grade);
        if !student.has_left && (!rule.users.is_empty() || counts(view, &assignment, &student.user_id)?) {
            measured.push(grade::score(grade));
        }
    }

    let fixed = measure(&assignment, how, rule, &measured)?;
    if let Rule::Mean(target) = how {
        curve.target_mean = target;
    }
    record.curves.push(curves::with_effect(curve, fixed));
    super::replace(view, plan, record)?;

    plan.already_curved = reached.iter().filter(|grade| grade.curve_points != 0).count();
    plan.unchanged = reached.len().saturating_sub(plan.changes.len());
    Ok(mean(measured.iter().map(|score| fixed.apply(*score)).collect()))
}

/// Returns the new curve with only its audience and its points set.
fn audience_of(view: &View<'_>, plan: &Plan, students: &[Student], rule: &GradeRule) -> Result<CurveRecord> {
    let assignment = &plan.assignments[0];
    let mut except_user_ids = Vec::new();
    for name in &rule.except_users {
        except_user_ids.push(anonymous::student_by_name(view, &plan.access, assignment, name)?.user_id);
    }
    except_user_ids.sort();
    except_user_ids.dedup();

    let section_id = sections::resolve_optional(view.store, &plan.access.course, &rule.section)?.unwrap_or_default();
    let is_for_class = rule.users.is_empty() && section_id.is_empty();
    let mut user_ids = Vec::new();
    if !is_for_class {
        user_ids.extend(students.iter().map(|student| student.user_id.to_string()));
        user_ids.retain(|user_id| !except_user_ids.contains(user_id));
        user_ids.sort();
    }

    let out_of = points_possible(assignment);
    Ok(CurveRecord { is_for_class, section_id, user_ids, except_user_ids, out_of, ..CurveRecord::default() })
}

/// Returns true if `earlier` has the same kind and number, and both are for the class, one section or named students.
fn is_repeat(earlier: &CurveRecord, new: &CurveRecord, how: Rule, assignment: &AssignmentRecord) -> bool {
    if earlier.is_for_class != new.is_for_class || earlier.section_id != new.section_id {
        return false;
    }

    match (how, curves::effect(earlier, assignment).map(|fixed| fixed.effect)) {
        (Rule::Add(ours), Some(Effect::Add(theirs))) | (Rule::AtLeast(ours), Some(Effect::AtLeast(theirs))) => {
            ours == theirs
        }
        (Rule::Highest(target), Some(Effect::Factor { numerator, .. })) => {
            earlier.target_mean == 0 && numerator == target
        }
        (Rule::Mean(target), _) => earlier.target_mean == target,
        _ => false,
    }
}

/// Returns false if the work is excused or for another section, and so mustn't affect the mean.
///
/// Under anonymous grading, excused work is measured too. Leaving it out would tell whose number it has.
pub(in crate::requests::grading::bulk) fn counts(
    view: &View<'_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<bool> {
    if !audience::includes(view.store, assignment, user_id)? {
        return Ok(false);
    }

    let row = audience::row(view.store, assignment.course_id(), std::slice::from_ref(assignment), user_id)?;
    Ok(!row.cell(assignment.number).excused || anonymous::is_active(assignment))
}

/// Measures the curve on `scores`. Refuses if there is nothing to scale, or if a score would be implausibly high.
fn measure(assignment: &AssignmentRecord, how: Rule, rule: &GradeRule, scores: &[i64]) -> Result<FixedCurve> {
    let curve = Curve {
        rule: how,
        max_score: rule.within_possible.then(|| points_possible(assignment)),
        step: if rule.round_to == 0 { CENT } else { rule.round_to },
        skips_zeros: rule.skip_zeros,
    };
    let Some(fixed) = curve.fix(scores) else {
        let slug = &assignment.slug;
        return refuse(if scores.is_empty() {
            because::nobody_to_scale(slug)
        } else {
            because::only_zeros_to_scale(slug)
        });
    };

    for &score in scores {
        let curved = fixed.apply(score);
        if curved != score {
            grade::check_score(assignment, curved)?;
        }
    }
    Ok(FixedCurve { max_score: fixed.max_score.min(grade::max_score(assignment)), ..fixed })
}

/// Returns the mean, rounded to a hundredth of a point.
fn mean(scores: Vec<i64>) -> Option<i64> {
    let count = i64::try_from(scores.len()).ok()?;
    let sum: i64 = scores.into_iter().sum();
    Some((2 * sum + count * CENT).checked_div(2 * count * CENT)? * CENT)
}
