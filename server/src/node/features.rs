//! Checks that this release supports the cluster's feature level.
//!
//! Nodes must apply each command identically, even if they run different releases. New behaviour therefore starts at
//! the same log entry on all nodes: the entry that raises the feature level. The leader proposes that entry once every
//! member reports support for the new level. After that, an older release must not run, because it would misapply newer
//! commands or stop on reaching one.

use lectern_lms::{Store, StoreError, levels};

use crate::faults;

/// The newest feature level this release can apply.
const NEWEST: u32 = levels::NEWEST;

/// Returns the newest feature level that this process supports. Fault injection can override it.
pub fn newest() -> u32 {
    faults::MAX_FEATURE_LEVEL.number().unwrap_or(NEWEST)
}

/// Returns an error with advice for the operator if `level` is too new for this release.
pub(crate) fn require_supported_level(level: u32) -> Result<(), String> {
    let newest = newest();
    if level <= newest {
        return Ok(());
    }
    Err(format!(
        "the cluster is at feature level {level}, and this release ({}) applies up to {newest}: run the release that the other nodes \
         run, on this same data directory; nothing was changed here",
        env!("CARGO_PKG_VERSION")
    ))
}

/// Checks that this release can run on `state`. If the state is too new or predates the first release, the inner `Err`
/// holds advice for the operator.
pub(crate) fn require_supported_state(state: &dyn Store) -> Result<Result<(), String>, StoreError> {
    let level = state.feature_level()?;
    if levels::is_too_old(state)? {
        return Ok(Err(levels::too_old_message(level)));
    }
    Ok(require_supported_level(level))
}

#[cfg(test)]
mod tests {
    use lectern_lms::testing::World;

    use super::*;

    #[test]
    fn rejects_state_older_than_first_release() {
        let mut world = World::new();
        world.course("cs101");
        assert_eq!(require_supported_state(&world.store), Ok(Ok(())));
        world.set_feature_level(levels::FLOOR - 1);
        let refused = require_supported_state(&world.store).unwrap().unwrap_err();
        assert!(refused.contains("feature level 7") && refused.contains("lectern-server 0.1"), "{refused}");
    }

    #[test]
    fn rejects_newer_feature_level() {
        assert_eq!(require_supported_level(NEWEST), Ok(()));
        let refused = require_supported_level(NEWEST + 1).unwrap_err();
        let expected = format!("feature level {}", NEWEST + 1);
        assert!(refused.contains(&expected) && refused.contains("run the release"), "{refused}");
    }
}
