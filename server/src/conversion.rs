//! Converts a state that an older release stored.
//!
//! `lectern_raft` decides which node converts, and `lectern_lms::migrations` changes the rows. This module connects the
//! two to the disk.

use std::path::Path;

use lectern_lms::{Overlay, Store as _, StoreError, migrations};
use lectern_raft::{Failpoint, Mark, Origin};

use crate::faults;
use crate::store::{AppliedMeta, StateDb, StateWrite, StoreProblem};

/// Identifies this release's data, both on disk and in a handshake. It includes the last migration, so that builds
/// between two releases convert each other's data too.
pub(crate) const DATA_FORMAT: u32 = migrations::FORMAT * 1_000 + migrations::LAST;

/// The origin of a state that this release founds or restores.
pub(crate) const FOUNDING: Origin = Origin::founding(DATA_FORMAT as u64);

/// The reason why a state can't be converted.
#[derive(Debug, thiserror::Error)]
pub enum ConversionError {
    /// A later release has converted the state.
    #[error(
        "this node's data has feature level {level}, and is too new for this release ({}): run the release that the other \
         nodes run, on this same data directory; nothing was changed here",
        env!("CARGO_PKG_VERSION")
    )]
    TooNew {
        /// The state's feature level.
        level: u64,
    },
    /// The state predates the first release.
    #[error(transparent)]
    TooOld(#[from] migrations::TooOld),
    /// The state can't be opened or written.
    #[error(transparent)]
    Store(#[from] StoreProblem),
    /// A row can't be read.
    #[error(transparent)]
    Tables(#[from] StoreError),
}

/// Checks that this release can use the state, or convert it.
pub(crate) fn require_supported(state: &StateDb) -> Result<(), ConversionError> {
    let format = state.meta()?.origin.mark.format;
    if format > u64::from(DATA_FORMAT) {
        return Err(ConversionError::TooNew { level: format / 1_000 });
    }
    Ok(migrations::check_age(&state.newest())??)
}

/// Runs all missing migrations, and keeps their changes in `rows`.
pub(crate) fn migrate(rows: &mut Overlay<'_>) -> Result<(), StoreError> {
    while migrations::run_next(rows)? {}
    Ok(())
}

/// Writes a converted copy of `state` to `path`, and syncs it. The copy shares its files with `state`, so it takes only
/// the space of the changed rows.
pub(crate) fn convert(state: &StateDb, path: &Path, mark: Mark) -> Result<(), ConversionError> {
    state.checkpoint(path)?;
    faults::point(Failpoint::ConversionBegun);

    let copy = StateDb::open(path, &state.caches().without_write_limit())?;
    let old_rows = copy.newest();
    tracing::info!(level = old_rows.feature_level()?, index = mark.index, "converting this node's data");
    let mut rows = Overlay::new(&old_rows);
    migrate(&mut rows)?;

    let meta = AppliedMeta { origin: Origin { mark, is_tentative: true }, ..copy.meta()? };
    copy.write(&StateWrite { changes: rows.into_changes(), meta, members: None })?;
    Ok(copy.sync()?)
}

#[cfg(test)]
mod tests {
    use lectern_lms::{Change, Table, encode, lookup};
    use lectern_proto::internal::v1::ClusterRecord;

    use super::*;
    use crate::store::Caches;

    /// Creates a state with a founded cluster at entry 7.
    fn stored(path: &Path, feature_level: u32, origin: Origin) -> StateDb {
        let state = StateDb::open(path, &Caches::new(8 << 20, 8 << 20)).unwrap();
        let cluster = ClusterRecord { cluster_id: "c".into(), feature_level, ..ClusterRecord::default() };
        let row = Change { table: Table::Cluster, key: lookup::CLUSTER_KEY.into(), value: Some(encode(&cluster)) };
        let meta = AppliedMeta { index: 7, term: 2, origin, ..AppliedMeta::default() };
        state.write(&StateWrite { changes: vec![row], meta, members: None }).unwrap();
        state
    }

    #[test]
    fn conversion_leaves_the_original_untouched() {
        let temp = tempfile::tempdir().unwrap();
        let old = stored(&temp.path().join("old"), 15, Origin::default());
        let before = old.meta().unwrap();
        let mark = Mark { format: DATA_FORMAT.into(), term: 3, index: 7 };

        convert(&old, &temp.path().join("new"), mark).unwrap();

        let new = StateDb::open(&temp.path().join("new"), old.caches()).unwrap();
        assert_eq!(new.meta().unwrap(), AppliedMeta { origin: Origin { mark, is_tentative: true }, ..before.clone() });
        assert!(migrations::is_current(&new.newest()).unwrap());
        assert_eq!((old.meta().unwrap(), old.newest().feature_level().unwrap()), (before, 15));
    }

    #[test]
    fn rejects_state_of_a_later_release() {
        let temp = tempfile::tempdir().unwrap();
        let level = migrations::FORMAT + 1;
        let current = stored(&temp.path().join("current"), migrations::FORMAT, FOUNDING);
        let later = stored(&temp.path().join("later"), level, Origin::founding(u64::from(level) * 1_000));

        require_supported(&current).unwrap();
        let refusal = require_supported(&later).unwrap_err().to_string();
        assert!(
            refusal.contains(&format!("feature level {level}")) && refusal.contains("run the release"),
            "{refusal}"
        );
    }
}
