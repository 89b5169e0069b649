//! Finds the effects of a bulk change for its preview, by making the change on a copy of the state.
//!
//! A plan alone doesn't show them all. A waived deduction frees late days for other work, and an undo can bring back an
//! automatic score.

use lectern_proto::v1::GradeChange;

use crate::access::context::View;
use crate::records::{anonymous, grade};
use crate::requests::bulk::{Plan, apply_plan};
use crate::rules::preview;
use crate::rules::settle::batches;
use crate::store::keys::{ID_BYTES, key2};
use crate::store::refusal::Result;
use crate::store::tables::{self, Table};
use crate::store::{Order, Store, StoreExt, StoreResult, lookup};

/// Corrects and completes `rows`, which start with one row for each of the plan's changes.
pub(super) fn play(view: &View<'_>, plan: Plan, rows: &mut Vec<GradeChange>) -> Result<()> {
    let access = plan.access.clone();
    let course_id = &access.course.course_id;
    // The name beside another assignment's score would tell whose anonymous work has changed.
    let hides_names = plan.assignments.iter().any(anonymous::is_active);
    let mut planned: Vec<Vec<u8>> =
        plan.changes.iter().map(|it| key2(&plan.assignments[it.assignment].assignment_id, &it.user_id)).collect();
    preview::run(view, |tx| {
        apply_plan(tx, plan, "")?;
        for job in batches::take(tx, false)? {
            let students = batches::next_students(&*tx.store, course_id, &job.user_ids, "", usize::MAX)?;
            batches::settle_students(tx, &job, &students, usize::MAX)?;
        }
        for (row, key) in rows.iter_mut().zip(&planned) {
            row.after = score(&*tx.store, key)?;
        }
        planned.sort();
        for (key, _) in tx.store.changes(Table::Grades, &[], None, Order::Ascending) {
            if hides_names || planned.binary_search(&key.to_vec()).is_ok() {
                continue;
            }
            let ids = String::from_utf8_lossy(key);
            let (assignment_id, user_id) = ids.split_at(ID_BYTES);
            let Some(assignment) = lookup::assignment(view.store, course_id, assignment_id)? else { continue };
            let before = score(view.store, key)?;
            let after = score(&*tx.store, key)?;
            if before != after && !anonymous::is_active(&assignment) && access.sees_user(view.store, user_id)? {
                let student = Some(lookup::person(view.store, user_id)?);
                rows.retain(|row| row.student != student || row.assignment_slug != assignment.slug);
                rows.push(GradeChange {
                    student,
                    assignment_slug: assignment.slug,
                    before,
                    after,
                    ..GradeChange::default()
                });
            }
        }
        Ok(())
    })
}

fn score(store: &dyn Store, key: &[u8]) -> StoreResult<Option<i64>> {
    Ok(store.record(tables::Grades, key)?.as_ref().map(grade::score))
}
