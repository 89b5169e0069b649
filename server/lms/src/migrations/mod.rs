//! Converts a state that an older release stored. No other module knows an old format of the state.
//!
//! The leader calls [`run_next`] until no migration is missing, and then applies the rest of its log with [`replay`].
//! The other nodes copy the result.
//!
//! # Adding a migration
//!
//! A change of the rules only needs a migration if stored rows must change. Add a file with the next number, list it in
//! `MIGRATIONS`, and raise `LAST_MIGRATION` in `store/tables.rs`. A migration must work unchanged in every later release:
//!
//! * It calls no rules. It declares the fields that it needs in structs of its own, and writes with `rows::update`,
//!   which keeps all other fields.
//! * It reads each row a bounded number of times. Long work goes into a background job.
//! * If scores must be recalculated, it schedules that job for the course. Jobs only run after the last migration, and
//!   a job with the same subject replaces the earlier one, so the scores are recalculated once.
//!
//! List the fields that it changes in `server/tests/migrations.rs`, which converts each release's stored term.
//!
//! # What stays old
//!
//! A conversion changes no grade of a completed course. So the job of the eighth migration needs the earlier
//! calculations of course grades (`lectern_grading::Edition`).

mod m001_redo_deletions;
mod m002_review_course_grades;
mod m003_largest_test_scores;
mod m004_mail_kinds;
mod m005_drop_time_index;
mod m006_absences;
mod m007_late_work_teams;
mod m008_store_course_grades;
mod m009_curves_and_typed_scores;
mod m010_kept_scores;
mod old_log;
mod rows;
mod too_old;

pub use lectern_proto::FORMAT;
use lectern_proto::internal::v1::ClusterRecord;
pub use old_log::{refused_commands, replay};
pub use too_old::{TooOld, check_age};

use crate::store::overlay::Overlay;
pub use crate::store::tables::LAST_MIGRATION as LAST;
use crate::store::{Store, StoreResult, encode, lookup, tables};

/// Changes the rows of a state. The number is the format that the state had before the conversion began.
type Migration = fn(&mut Overlay<'_>, u32) -> StoreResult<()>;

const MIGRATIONS: [Migration; LAST as usize] = [
    m001_redo_deletions::run,
    m002_review_course_grades::run,
    m003_largest_test_scores::run,
    m004_mail_kinds::run,
    m005_drop_time_index::run,
    m006_absences::run,
    m007_late_work_teams::run,
    m008_store_course_grades::run,
    m009_curves_and_typed_scores::run,
    m010_kept_scores::run,
];

/// Returns false if the state lacks a migration, or has an older format. The state of a cluster that hasn't been
/// founded yet is current.
pub fn is_current(store: &dyn Store) -> StoreResult<bool> {
    let cluster = lookup::cluster(store)?;
    let is_founded = cluster.feature_level > 0;
    Ok(!is_founded || (cluster.feature_level >= FORMAT && cluster.last_migration >= LAST))
}

/// Runs the first missing step of the conversion, and keeps its changes in `store`. Returns false if the state was
/// already current.
pub fn run_next(store: &mut Overlay<'_>) -> StoreResult<bool> {
    if is_current(store)? {
        return Ok(false);
    }

    let mut cluster = lookup::cluster(store)?;
    if let Some(migration) = MIGRATIONS.get(cluster.last_migration as usize) {
        migration(store, cluster.feature_level)?;
        cluster.last_migration += 1;
    }
    if cluster.last_migration >= LAST {
        finish(store, &mut cluster)?;
    }

    store.put(tables::Cluster, tables::Cluster.key(lookup::CLUSTER_KEY), encode(&cluster));
    store.keep();
    Ok(true)
}

/// Ends the conversion. All rows are current by now.
fn finish(store: &mut Overlay<'_>, cluster: &mut ClusterRecord) -> StoreResult<()> {
    cluster.feature_level = FORMAT;
    old_log::forget_refused_commands(store)
}

#[cfg(test)]
mod tests;
