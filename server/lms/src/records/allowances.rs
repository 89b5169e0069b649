//! Counts a student's allowances.
//!
//! Retakes and automatic extensions are refused if their allowance is empty, so they are paid first. Late work shares
//! the rest, in the order of submission.

use std::collections::BTreeMap;

use lectern_grading::late_rule::LATE_DAYS;
use lectern_proto::internal::v1::{AssignmentRecord, StudentAllowancesRecord};
use lectern_proto::v1::GradingPolicy;

use crate::records::dates;
use crate::records::gradebook_rows::Row;
use crate::store::keys::{key1, key2};
use crate::store::{Order, Store, StoreExt, StoreResult, limits, tables};

/// Reads the units that staff added for a student, and the student's payments for extensions.
pub(crate) fn read(store: &dyn Store, course_id: &str, user_id: &str) -> StoreResult<StudentAllowancesRecord> {
    Ok(store.record(tables::StudentAllowances, &key2(course_id, user_id))?.unwrap_or_default())
}

/// Returns the units that a student's late work can spend in the whole course, by allowance.
pub(crate) fn for_late_work(
    store: &dyn Store,
    course_id: &str,
    policy: &GradingPolicy,
    user_id: &str,
) -> StoreResult<BTreeMap<String, u32>> {
    let named = policy.allowances.iter().map(|allowance| (allowance.name.clone(), allowance.units));
    let mut units: BTreeMap<String, u32> = named.chain([(LATE_DAYS.into(), policy.late_days)]).collect();
    let record = read(store, course_id, user_id)?;
    for extra in &record.extra {
        units.entry(extra.name.clone()).and_modify(|units| *units = units.saturating_add(extra.units));
    }
    let mut payments: Vec<_> = record.payments.into_iter().map(|paid| (paid.allowance, paid.units)).collect();
    // Retakes can't spend late days, so most courses skip reading their assignments.
    if !policy.allowances.is_empty() {
        let row = Row::read(store, course_id, user_id)?;
        let assignments = assignments(store, course_id)?;
        payments.extend(assignments.iter().filter_map(|assignment| retake_payment(assignment, &row)));
    }
    for (name, paid) in payments {
        units.entry(name).and_modify(|units| *units = units.saturating_sub(paid));
    }
    Ok(units)
}

fn assignments(store: &dyn Store, course_id: &str) -> StoreResult<Vec<AssignmentRecord>> {
    let limit = limits::ASSIGNMENTS_PER_COURSE;
    let rows = store.records(tables::Assignments, &key1(course_id), None, Order::Ascending, limit)?;
    Ok(rows.into_iter().map(|(_, assignment)| assignment).filter(|assignment| !assignment.deleted).collect())
}

/// Returns the allowance and the units that a student has paid, if the assignment is a retake that the student took.
fn retake_payment(assignment: &AssignmentRecord, row: &Row) -> Option<(String, u32)> {
    let settings = assignment.settings.as_ref()?;
    let retake = settings.retake.as_ref()?;
    let cell = row.cell(assignment.number);
    let is_taken = if dates::takes_submissions(settings) { cell.attempts > 0 } else { cell.score.is_some() };
    (is_taken && !cell.excused).then(|| (retake.allowance.clone(), retake.units))
}
