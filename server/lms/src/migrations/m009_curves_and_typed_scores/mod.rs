//! Before format 16, each grade had its own copy of its curves, and a total that was typed over a rubric was kept as the
//! rubric's adjustment. Moves the curves to their assignment (`curves.rs`), and gives each rubric its adjustment back.
//!
//! No score changes. A score that lacks one of the class's curves goes on skipping it until its work is scored again.

mod curves;
mod records;

use curves::Class;
use records::{Grade, Marking, Rerun, Saved, Tested};

use crate::migrations::rows;
use crate::store::keys::ID_BYTES;
use crate::store::overlay::Overlay;
use crate::store::tables::Table;
use crate::store::{Store, StoreResult, encode};

pub(super) fn run(store: &mut Overlay<'_>, _format: u32) -> StoreResult<()> {
    rows::each(store, Table::Assignments, &[], |store, key, (): ()| convert_assignment(store, key))?;

    rows::each(store, Table::Markings, &[], |store, key, marking: Marking| {
        if marking.granted_points == 0 {
            return Ok(());
        }
        // These points are part of the adjustment, and stay there.
        rows::update(store, Table::Markings, key, |it: &mut Marking| it.granted_points = 0)
    })?;

    rows::each(store, Table::BulkGrades, &[], |store, key, mut saved: Saved| {
        convert_saved(Table::BulkGrades, &mut saved)?;
        rows::update(store, Table::BulkGrades, key, |it| *it = saved)
    })?;

    rows::each(store, Table::CheckedAttempts, &[], |store, key, tested: Tested| {
        let Some(rerun) = tested.rerun else { return Ok(()) };
        let rerun = rows::edit(Table::CheckedAttempts, &rerun, convert_rerun)?;
        rows::update(store, Table::CheckedAttempts, key, |it: &mut Tested| it.rerun = Some(rerun))
    })
}

/// Converts the grades of the assignment with this key, which is also the key of its curves.
fn convert_assignment(store: &mut Overlay<'_>, assignment_key: &[u8]) -> StoreResult<()> {
    let assignment_id = &assignment_key[ID_BYTES..];
    let mut class = Class::default();
    rows::each(store, Table::Grades, assignment_id, |_, _, grade: Grade| {
        class.add(&grade);
        Ok(())
    })?;

    let record = class.finish();
    rows::each(store, Table::Grades, assignment_id, |store, key, grade: Grade| {
        if grade.typed_total && grade.by_rubric {
            restore_marking(store, key, &grade)?;
        }

        let missed_ids = record.missed_by(&grade);
        rows::update(store, Table::Grades, key, |it: &mut Grade| {
            convert(it);
            it.skipped_curve_ids.extend(missed_ids);
        })
    })?;

    if !record.curves.is_empty() {
        store.put(Table::Curves, assignment_key.to_vec(), encode(&record));
    }
    Ok(())
}

/// Gives the rubric scores beneath a typed total their own adjustment back.
fn restore_marking(store: &mut Overlay<'_>, grade_key: &[u8], grade: &Grade) -> StoreResult<()> {
    let key = [grade_key, &grade.attempt.to_be_bytes()].concat();
    if store.value(Table::Markings, &key)?.is_none() {
        return Ok(());
    }

    rows::update(store, Table::Markings, &key, |marking: &mut Marking| {
        marking.adjustment = grade.replaced.as_ref().map_or(0, |replaced| replaced.adjustment);
    })
}

fn convert(grade: &mut Grade) {
    let dropped_ids: Vec<String> = grade.dropped().map(|curve| curve.change_id.clone()).collect();
    grade.skipped_curve_ids.extend(dropped_ids);
    if let Some(curved) = grade.curved.take() {
        grade.curve_points = curved.points;
    }
    if let Some(replaced) = grade.replaced.take() {
        grade.waived_by_final = replaced.waived_by_import;
    }

    grade.by_rubric &= !grade.typed_total;
    grade.typed_total = false;

    // The curve that release 0.4 added to a quiz is already part of a typed score.
    grade.quiz_curve = None;
}

/// Converts a grade that was saved for an undo.
fn convert_saved(table: Table, saved: &mut Saved) -> StoreResult<()> {
    saved.replaced_curve = None;
    saved.granted = None;

    let Some(before) = &mut saved.before else { return Ok(()) };
    *before = rows::edit(table, before, |grade| {
        convert(grade);
        Ok(())
    })?;
    Ok(())
}

fn convert_rerun(rerun: &mut Rerun) -> StoreResult<()> {
    let table = Table::CheckedAttempts;
    let Some(saved) = &mut rerun.saved_grade else { return Ok(()) };
    *saved = rows::edit(table, saved, |saved| convert_saved(table, saved))?;
    Ok(())
}

#[cfg(test)]
mod tests;
