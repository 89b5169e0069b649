//! Read-only access to a stopped node's log. Used for inspection, and by backups to find out where the log ends.

use std::collections::{BTreeMap, BTreeSet};

use raft::eraftpb::{ConfChangeV2, ConfState, Entry, EntryType, HardState};

use crate::{
    Disk, Identity, NodeId, OpenError, codec, format,
    format::entry_key,
    load_identity,
    log::{load_peers, read_numbers, state_directory},
};

/// The metadata stored with a log: everything on its disk except the entries.
#[derive(Clone, Debug, PartialEq)]
pub struct LogView {
    /// The node that the log belongs to.
    pub identity: Identity,
    /// The term, vote and commit index.
    pub hard_state: HardState,
    /// The index and term of the last compacted entry.
    pub truncated: (u64, u64),
    /// Index of the last entry.
    pub last: u64,
    /// The cluster's initial configuration, or `None` if this node joined later.
    pub initial_conf_state: Option<ConfState>,
    /// The state directory of the last installed snapshot, or `None` if the node still uses its initial directory.
    pub state_directory: Option<String>,
    /// True if a recovery was interrupted, which prevents the node from starting.
    pub recovery_unfinished: bool,
    /// The first incarnation seen for each peer.
    pub incarnations: BTreeMap<NodeId, String>,
    /// Nodes that were permanently removed from the cluster.
    pub removed: BTreeSet<NodeId>,
    /// The initial voters that have not yet accepted this node's handshake.
    pub unmet: BTreeSet<NodeId>,
}

/// Reads a log's metadata without changing anything. If a record is unreadable, the error names it.
pub fn inspect<D: Disk>(disk: &D) -> Result<LogView, OpenError> {
    let identity = load_identity(disk)?.ok_or(OpenError::NotBootstrapped)?;
    let [index, term] = read_numbers(disk, format::TRUNCATED, "truncated")?;
    let [last] = read_numbers(disk, format::LAST, "last")?;
    let hard_state = disk.get(format::HARD_STATE)?.map(|value| format::decode_hard_state(&value)).transpose()?;
    let initial_conf_state = disk.get(format::BOOTSTRAP)?.map(|value| format::decode_conf_state(&value)).transpose()?;
    let peers = load_peers(disk, identity.node)?;
    Ok(LogView {
        hard_state: hard_state.unwrap_or_default(),
        truncated: (index, term),
        last,
        initial_conf_state,
        state_directory: state_directory(disk)?,
        recovery_unfinished: disk.get(format::RECOVERED)?.is_some(),
        incarnations: peers.incarnations,
        removed: peers.removed,
        unmet: peers.unmet,
        identity,
    })
}

/// An entry's index, with the decoded entry or the decoding error.
pub type InspectedEntry = (u64, Result<Entry, OpenError>);

/// Reads up to about `max_bytes` of entries starting at index `from`. Reads at least one entry if any exists. Each
/// entry has its own result, so a damaged entry doesn't hide the others.
pub fn inspect_entries<D: Disk>(disk: &D, from: u64, max_bytes: u64) -> Result<Vec<InspectedEntry>, OpenError> {
    let rows = disk.scan(&entry_key(from), format::ENTRIES_END, max_bytes)?;
    let numbered = |(key, value): (Vec<u8>, Vec<u8>)| {
        let index = format::number_of(&key).ok_or_else(|| OpenError::corrupt("entry", "its key is not an index"))?;
        Ok((index, format::decode_entry(&key, &value)))
    };
    rows.into_iter().map(numbered).collect()
}

/// Decodes the configuration change in an entry. Returns `None` if the entry has another type or can't be decoded.
pub fn configuration_change(entry: &Entry) -> Option<ConfChangeV2> {
    (entry.get_entry_type() == EntryType::EntryConfChangeV2).then(|| codec::decode(&entry.data))?
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Applied, Batch, Hello, SimDisk, bootstrap_log, bootstrap_state, log::Log};

    fn bootstrapped_disk() -> SimDisk {
        let identity = Hello { cluster_id: "c".into(), epoch: 1, node: 2, incarnation: "i".into() };
        let disk = SimDisk::new();
        bootstrap_log(&disk, &identity, &[1, 2, 3]).unwrap();
        let applied: Applied = bootstrap_state(&disk).unwrap();
        let mut log = Log::open(disk.clone(), &identity, &applied, 0, 0).unwrap();
        let entry = |index| Entry { index, term: 1, data: vec![7; 100], ..Entry::default() };
        let (_, batch) = log.append(1, vec![entry(2), entry(3), entry(4)], None);
        disk.write(&batch).unwrap();
        disk.sync().unwrap();
        disk
    }

    #[test]
    fn inspect_returns_log_metadata() {
        let disk = bootstrapped_disk();
        let view = inspect(&disk).unwrap();
        assert_eq!((view.identity.node, view.truncated, view.last), (2, (1, 1), 4));
        assert_eq!(view.initial_conf_state.unwrap().voters, [1, 2, 3]);
        assert_eq!(view.unmet, [1, 3].into());
        assert_eq!(view.hard_state.commit, 1);
        assert!(!view.recovery_unfinished && view.state_directory.is_none());
        assert_eq!(inspect(&SimDisk::new()), Err(OpenError::NotBootstrapped));
    }

    #[test]
    fn distinguishes_configuration_change_from_command() {
        let change = crate::membership::Change::Promote { nodes: vec![9] }.to_conf_change().unwrap();
        let mut entry = Entry { index: 5, term: 1, data: codec::encode(&change), ..Entry::default() };
        assert!(configuration_change(&entry).is_none());
        entry.set_entry_type(EntryType::EntryConfChangeV2);
        assert_eq!(configuration_change(&entry).unwrap().changes[0].node_id, 9);
    }

    #[test]
    fn reads_entries_in_pages_and_continues_past_damage() {
        let disk = bootstrapped_disk();
        let mut batch = Batch::default();
        batch.put(entry_key(3), b"nonsense".to_vec());
        disk.write(&batch).unwrap();
        let all = inspect_entries(&disk, 1, u64::MAX).unwrap();
        assert_eq!(
            all.iter().map(|(index, entry)| (*index, entry.is_ok())).collect::<Vec<_>>(),
            [(2, true), (3, false), (4, true)]
        );
        let first = inspect_entries(&disk, 2, 1).unwrap();
        assert_eq!((first.len(), first[0].0), (1, 2));
        assert!(inspect_entries(&disk, 5, 1).unwrap().is_empty());
    }
}
