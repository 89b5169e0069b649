//! Finds the effects of a bulk change for its preview, by making the change on a copy of the state.
//!
//! A plan alone doesn't show them all. A waived deduction frees late days for other work, and an undo can bring back an
//! automatic score.

use lectern_proto::v1::GradeChange;

use crate::access::prelude::*;
use crate::records::anonymous;
use crate::requests::grading::bulk::{Plan, apply_plan};
use crate::rules::preview;

/// Corrects and completes `rows`, which start with one row for each of the plan's changes.
pub(super) fn play(view: &View<'_>, plan: Plan, rows: &mut Vec<GradeChange>) -> Result<()> {
    let access = plan.access.clone();
    // The name beside another assignment's score would tell whose anonymous work has changed.
    let hides_names = plan.assignments.iter().any(anonymous::is_active);
    let mut planned = Vec::new();
    for change in &plan.changes {
        let assignment = &plan.assignments[change.assignment];
        planned.push(tables::Grades.key((assignment.id(), &change.user_id)));
    }

    preview::run(view, |tx| {
        apply_plan(tx, plan, "")?;
        preview::recalculate(tx)?;

        for (row, key) in rows.iter_mut().zip(&planned) {
            row.after = preview::score(&*tx.store, key)?;
        }

        if !hides_names {
            for change in preview::other_changes(view, tx, &access, planned)? {
                // Replace the row that says the grade was skipped, if there is one.
                rows.retain(|row| row.student != change.student || row.assignment_slug != change.assignment_slug);
                rows.push(change);
            }
        }
        Ok(())
    })
}
