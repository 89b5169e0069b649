//! Read-only access to a stopped node's data directory.

use std::path::Path;

use lectern_raft::{LogView, OpenError};

use super::{Caches, DataDir, DiskProblem, INITIAL_STATE, LogDb, StateDb};

/// The cache size for inspecting a node. It can be small, because a stopped node serves no clients.
const CACHE_BYTES: usize = 32 << 20;

/// A stopped node, opened read-only. The node cannot be started until this value is dropped.
pub struct StoppedNode {
    /// The locked data directory.
    pub data: DataDir,
    /// The node's Raft log.
    pub log: LogDb,
    /// The log's metadata.
    pub view: LogView,
    caches: Caches,
}

impl StoppedNode {
    /// Locks the data directory and opens the log. Fails if the node is running.
    pub fn open(root: &Path) -> Result<Self, DiskProblem> {
        let data = DataDir::lock_shared(root)?.ok_or(OpenError::NotBootstrapped)?;
        if !data.log().is_dir() {
            return Err(OpenError::NotBootstrapped.into());
        }
        let caches = Caches::new(CACHE_BYTES, CACHE_BYTES);
        let log = LogDb::open_read_only(&data.log(), &caches)?;
        let view = lectern_raft::inspect(&log)?;
        Ok(Self { data, log, view, caches })
    }

    /// Opens the node's state. Returns `None` if the node was bootstrapped but never started.
    pub fn state(&self) -> Result<Option<StateDb>, DiskProblem> {
        let name = self.view.state_directory.as_deref().unwrap_or(INITIAL_STATE);
        let path = self.data.state(name);
        if !path.join("CURRENT").is_file() {
            return Ok(None);
        }
        Ok(Some(StateDb::open_read_only(&path, &self.caches)?))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::fs;
    use std::path::PathBuf;
    use std::time::SystemTime;

    use super::*;
    use crate::store::testing::{bootstrap_node, open_state};
    use crate::store::{AppliedMeta, DataDirError, StateWrite};

    fn files(dir: &Path) -> BTreeMap<PathBuf, (u64, SystemTime)> {
        let mut found = BTreeMap::new();
        for entry in fs::read_dir(dir).unwrap() {
            let path = entry.unwrap().path();
            let meta = fs::metadata(&path).unwrap();
            if meta.is_dir() {
                found.extend(files(&path));
            } else {
                found.insert(path, (meta.len(), meta.modified().unwrap()));
            }
        }
        found
    }

    /// The data directory stays locked during the inspection, so the node can't start.
    #[test]
    fn inspecting_stopped_node_changes_no_files() {
        let temp = tempfile::tempdir().unwrap();
        bootstrap_node(temp.path());
        let meta = AppliedMeta { index: 5, term: 2, ..AppliedMeta::default() };
        let data = DataDir::lock(temp.path()).unwrap();
        let state = open_state(&data.state(INITIAL_STATE));
        state.write(&StateWrite { changes: Vec::new(), meta: meta.clone(), members: None }).unwrap();
        assert!(matches!(StoppedNode::open(temp.path()), Err(DiskProblem::DataDir(DataDirError::Locked(_)))));
        drop((state, data));
        let before = files(temp.path());
        let node = StoppedNode::open(temp.path()).unwrap();
        assert_eq!((node.view.identity.node, node.view.last), (1, 1));
        assert_eq!(node.state().unwrap().unwrap().meta().unwrap(), meta);
        assert!(matches!(DataDir::lock(temp.path()), Err(DataDirError::Locked(_))));
        drop(node);
        assert_eq!(files(temp.path()), before);
    }

    #[test]
    fn open_fails_without_bootstrapped_node() {
        let temp = tempfile::tempdir().unwrap();
        let refused =
            |path: &Path| matches!(StoppedNode::open(path), Err(DiskProblem::Log(OpenError::NotBootstrapped)));
        assert!(refused(temp.path()));
        assert!(refused(&temp.path().join("nowhere")));
        assert_eq!(fs::read_dir(temp.path()).unwrap().count(), 0);
        bootstrap_node(temp.path());
        assert!(StoppedNode::open(temp.path()).unwrap().state().unwrap().is_none(), "the node never started");
    }
}
