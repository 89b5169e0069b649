//! Copies the class's curves to the grades that lack them, such as that of a make-up exam.

use lectern_proto::internal::v1::GradeRecord;

use super::{Plan, SkippedGrade, kept_curves};
use crate::access::context::View;
use crate::records::{anonymous, curves, grade};
use crate::rules::class_curves::{self, ClassCurves};
use crate::store::phrases::{because, rows};
use crate::store::prelude::*;
use crate::store::refusal::{Result, refuse};

/// Plans the copies. A grade with a curve of its own gets them only if `are_named`, because that curve may stand for
/// the class's.
pub(super) fn plan(view: &View<'_>, plan: &mut Plan, grades: Vec<GradeRecord>, are_named: bool) -> Result<()> {
    let access = plan.access.clone();
    let assignment = plan.assignments[0].clone();
    let class = ClassCurves::read(view, &access, &assignment)?;
    if class.is_empty() {
        return refuse(because::no_curve_to_copy(&assignment.slug));
    }

    for before in grades {
        let completed = class.complete(&before, are_named)?;
        let is_complete =
            completed.as_ref().is_some_and(|it| it.curves.len() == curves::of_grade(&before).curves.len());
        if is_complete || !kept_curves::can_keep(&before) {
            plan.unchanged += 1;
            continue;
        }

        if completed.is_none() || (class_curves::has_own_curve(&before) && !are_named) {
            plan.skipped.push(SkippedGrade {
                student: anonymous::person(view, &assignment, before.user_id())?,
                assignment: 0,
                score: Some(grade::score(&before)),
                reason: rows::has_other_curve(),
            });
            continue;
        }

        let mut after = GradeRecord { curved: completed, ..before.clone() };
        if let Some(replaced) = &mut after.replaced {
            replaced.curved = curves::only(replaced.curved.as_ref(), |curve| !class_curves::is_shared(curve));
        }
        // A copy that leaves the score as it is must be saved too, or the warning about that score would stay.
        kept_curves::plan_adding(view, plan, before, after, true)?;
    }
    Ok(())
}
