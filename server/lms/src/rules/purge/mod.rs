//! Deletes the files of a deleted course, one material or assignment at a time. Also deletes the records of who opened
//! a deleted material.
//!
//! A deleted course can't be reopened, so no new files can arrive. Chunks are deleted once no other file refers to them
//! (`stored_files.rs`). The material and assignment rows are kept, because the audit trail refers to them.

use lectern_proto::internal::v1::ScheduledPurge;
use lectern_proto::internal::v1::schedule_record::What;

use crate::access::prelude::*;
use crate::records::checks::checker;
use crate::rules::{schedule, starter_versions, stored_files};
use crate::store::keys::Parts as _;

/// The number of a deleted material's openings that one command deletes.
pub(crate) const OPENINGS_PER_BATCH: usize = 250;

/// Deletes up to `limit` records of who opened a material, and schedules the rest. Returns the units of work.
pub(crate) fn delete_openings(
    tx: &mut Tx<'_, '_>,
    course_id: &CourseId,
    material_id: &str,
    limit: usize,
) -> StoreResult<usize> {
    let rows = tx.store.prefix(tables::MaterialsOpened, (course_id, material_id), None, Order::Ascending, limit)?;
    let count = rows.len();
    for (key, _) in rows {
        tx.delete_row(tables::MaterialsOpened, key);
    }
    if count == limit {
        let purge =
            ScheduledPurge { course_id: course_id.into(), material_id: material_id.into(), after_key: Vec::new() };
        schedule_batch(tx, purge);
    }
    Ok(count)
}

/// Schedules the deletion of a deleted course's files.
pub(crate) fn begin(tx: &mut Tx<'_, '_>, course_id: &CourseId) {
    schedule_batch(tx, ScheduledPurge { course_id: course_id.into(), ..ScheduledPurge::default() });
}

fn schedule_batch(tx: &mut Tx<'_, '_>, purge: ScheduledPurge) {
    let id = if purge.material_id.is_empty() { &purge.course_id } else { &purge.material_id }.encode();
    schedule::at(tx, schedule::LOW_PRIORITY, &id, What::Purge(purge));
}

/// Deletes the files of the next material or assignment. Returns the number of chunks in those files.
pub(crate) fn run_batch(tx: &mut Tx<'_, '_>, purge: &ScheduledPurge) -> StoreResult<usize> {
    if !purge.material_id.is_empty() {
        return delete_openings(tx, purge.course_id(), &purge.material_id, OPENINGS_PER_BATCH);
    }
    let Some((after_key, file_ids)) = next(&*tx.store, purge)? else { return Ok(0) };
    // A material has no starter versions, so its id matches no rows.
    let mut chunks = starter_versions::delete(tx, tables::Assignments.parts(&after_key).1)?;
    for file_id in &file_ids {
        chunks += stored_files::delete_file(tx, file_id)?;
    }
    schedule_batch(tx, ScheduledPurge { after_key, ..purge.clone() });
    Ok(chunks)
}

/// Returns the key and file ids of the next material or assignment. One cursor serves both tables, because a material
/// and an assignment never have the same id.
fn next(store: &dyn Store, purge: &ScheduledPurge) -> StoreResult<Option<(Vec<u8>, Vec<String>)>> {
    let (prefix, after) = (purge.course_id(), Some(&*purge.after_key).filter(|key| !key.is_empty()));
    let materials = store.records(tables::Materials, prefix, after, Order::Ascending, 1)?;
    let assignments = store.records(tables::Assignments, prefix, after, Order::Ascending, 1)?;
    let material_files = materials.into_iter().map(|(key, material)| (key, vec![material.file_id]));
    let mut next = material_files.min();
    for (key, assignment) in assignments {
        let mut file_ids = assignment.attachment_file_ids.clone();
        file_ids.extend(checker::all_file_ids(store, assignment.id())?);
        next = next.into_iter().chain([(key, file_ids)]).min();
    }
    Ok(next)
}

#[cfg(test)]
mod tests;
