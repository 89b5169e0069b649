//! Recovery from a lost majority. One stopped node becomes a single-node cluster with a new epoch.
//!
//! If a majority of voters is permanently lost, nothing can be committed. Only an operator can decide that those nodes
//! won't come back. Any entry that was stored only on those nodes is lost, and the survivors can't tell which entries
//! are missing.
//!
//! To lose as little as possible, recover the survivor with the most up-to-date log. Compare the logs' last entries by
//! term first, then by index. That log contains every acknowledged entry that any survivor has. Use `preview_recovery`
//! to compare survivors. Only *one* node is recovered, and the others rejoin it with empty disks.
//!
//! Each step can safely be interrupted and repeated:
//!
//! 1. [`recover`] updates the log in one synced batch. It sets the new epoch, so that handshakes from the old epoch are
//!    rejected. It marks all other nodes as removed. It replaces unapplied configuration changes with empty entries,
//!    since they could bring lost nodes back. The node now refuses to start until step 3.
//! 2. The caller writes [`Recovery::conf_state`] to the state machine's disk, leaving `applied` unchanged. It also
//!    updates the roster with [`crate::membership::Roster::apply_recovery`], and syncs.
//! 3. [`finish_recovery`] allows the node to start again. The node elects itself and commits all entries in its log.

use std::collections::{BTreeMap, BTreeSet};

use raft::eraftpb::{ConfState, Entry, EntryType};

use crate::{
    Applied, Batch, Conflict, Disk, Identity, NodeId, OpenError, bootstrap_state,
    conf_state::voters,
    format::{self, entry_key},
    history::load_conflicts,
    load_identity,
    log::{Log, SCAN_BYTES},
    members,
};

/// The consequences of recovering from one node. The operator compares the previews of all survivors to choose one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecoveryPreview {
    /// The node that the disk belongs to.
    pub identity: Identity,
    /// The term and index of the last log entry. The survivor with the highest pair should be recovered.
    pub last: (u64, u64),
    /// The last entry known to be committed.
    pub commit: u64,
    /// The last entry the state machine has applied durably.
    pub applied: u64,
    /// The voters as of the last applied entry.
    pub voters: Vec<NodeId>,
    /// All other nodes. Recovery removes them from the cluster.
    pub to_remove: Vec<NodeId>,
    /// The members that were rolled back, including this node, or that hold another history.
    pub conflicts: BTreeMap<NodeId, Conflict>,
}

/// The result of [`recover`].
#[derive(Clone, Debug, PartialEq)]
pub struct Recovery {
    /// The node's new identity. Only the epoch has changed.
    pub identity: Identity,
    /// The configuration to store alongside `applied`, with this node as the only voter.
    pub conf_state: ConfState,
}

impl RecoveryPreview {
    /// Returns a warning for the operator, explaining which data is lost and what happens to the other nodes.
    #[must_use]
    pub fn warning(&self) -> String {
        let Self { identity, last: (term, index), commit, applied, .. } = self;
        let node = identity.node;
        let list = |nodes: &[NodeId]| nodes.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
        format!(
            "Recover node {node} only if a majority of the voters ({}) is lost for good.\n\
             \n\
             \x20 its log ends at   term {term}, entry {index}\n\
             \x20 committed         up to entry {commit}, as far as it knows\n\
             \x20 applied           up to entry {applied}\n\
             \n\
             Everything in this log is kept, also what was never confirmed to anyone.\n\
             What was confirmed after entry {commit} and is not in this log is lost.\n\
             The others ({}) are given up: stop each, keep its data with\n\
             `lectern-server set-aside`, and let it join again.\n\
             \n\
             {}\n",
            list(&self.voters),
            list(&self.to_remove),
            self.advice()
        )
    }

    /// Says how to choose among the survivors. After a rollback, the highest term may belong to the wrong history.
    fn advice(&self) -> String {
        let describe = |(node, conflict): (&NodeId, &Conflict)| match conflict {
            _ if *node == self.identity.node => {
                "THIS NODE was restored from an old copy, and lacks acknowledged changes.".into()
            }
            Conflict::RolledBack => {
                format!("Node {node} was restored from an old copy, and lacks acknowledged changes.")
            }
            Conflict::Forked => format!("Node {node} holds other acknowledged changes than this one."),
        };
        let rule = if self.conflicts.is_empty() {
            "Look at the other survivors first, and recover the one whose log ends at the\n\
             highest term, then the highest entry."
        } else {
            "Recover a node whose history should continue, even if another has a higher term."
        };
        self.conflicts.iter().map(describe).chain([rule.to_owned()]).collect::<Vec<String>>().join("\n")
    }
}

/// Previews a recovery from a stopped node's disk, without changing it. `applied` is the state machine's durable
/// progress.
pub fn preview_recovery<D: Disk>(disk: &D, applied: &Applied) -> Result<RecoveryPreview, OpenError> {
    let identity = load_identity(disk)?.ok_or(OpenError::NotBootstrapped)?;
    refuse_unfinished(disk)?;
    let node = identity.node;
    let refuse = |why: &str| Err(OpenError::BadRecovery { node, why: why.to_owned() });
    let log = Log::open(disk, &identity, applied, 0, 0)?;
    let known = members(&applied.conf_state);
    if known.is_empty() {
        return refuse("it has never heard of a configuration, and holds nothing: recover another node");
    }
    if !known.contains(&node) {
        return refuse("it was removed from the cluster: recover a member");
    }
    if voters(&applied.conf_state) == [node] {
        return refuse("it is the only voter: start it, it needs nobody else");
    }
    let mut conflicts = load_conflicts(disk)?;
    conflicts.retain(|node, _| known.contains(node));
    let initial_voters = bootstrap_state(disk)?.conf_state.voters;
    let to_remove: BTreeSet<NodeId> = known.into_iter().chain(initial_voters).filter(|other| *other != node).collect();
    Ok(RecoveryPreview {
        last: (log.term_index.last_term(), log.term_index.last()),
        commit: log.hard_state.commit,
        applied: applied.index,
        voters: voters(&applied.conf_state),
        to_remove: to_remove.into_iter().collect(),
        conflicts,
        identity,
    })
}

/// Performs step 1 of a recovery: rewrites this node's log for a single-node cluster at `epoch`. Calling it again after
/// an interruption returns the original result.
///
/// `epoch` must be higher than the current epoch. Use a value that two operators won't both pick, such as the time in
/// seconds. Then, if two nodes are recovered by mistake, their epochs differ and they reject each other.
pub fn recover<D: Disk>(disk: &D, applied: &Applied, epoch: u64) -> Result<Recovery, OpenError> {
    let identity = load_identity(disk)?.ok_or(OpenError::NotBootstrapped)?;
    if let Some(value) = disk.get(format::RECOVERED)? {
        return Ok(Recovery { identity, conf_state: format::decode_conf_state(&value)? });
    }
    let RecoveryPreview { to_remove, .. } = preview_recovery(disk, applied)?;
    if epoch <= identity.epoch {
        let why = format!("epoch {epoch} is not above its present epoch {}: give a higher one", identity.epoch);
        return Err(OpenError::BadRecovery { node: identity.node, why });
    }
    let identity = Identity { epoch, ..identity };
    let conf_state = ConfState { voters: vec![identity.node], ..ConfState::default() };
    let mut batch = Batch::default();
    batch.put(format::RECOVERED, format::encode_conf_state(&conf_state));
    batch.put(format::IDENTITY, format::encode_identity(&identity));
    for node in to_remove {
        batch.put(format::removed_key(node), format::encode_text(""));
    }
    // The operator has chosen this node's history.
    batch.delete_range(format::CONFLICTS.0, format::CONFLICTS.1);
    blank_conf_changes(disk, applied.index + 1, &mut batch)?;
    disk.write(&batch)?;
    disk.sync()?;
    Ok(Recovery { identity, conf_state })
}

/// Performs step 3 of a recovery, allowing the node to start. The new configuration must already be synced to the state
/// machine's disk.
pub fn finish_recovery<D: Disk>(disk: &D) -> Result<(), OpenError> {
    let mut batch = Batch::default();
    batch.delete_range(format::RECOVERED, [format::RECOVERED, &[0]].concat());
    disk.write(&batch)?;
    disk.sync()?;
    Ok(())
}

/// Fails if a recovery was started but not finished, so that a half-recovered node can't start.
pub(crate) fn refuse_unfinished<D: Disk>(disk: &D) -> Result<(), OpenError> {
    let unfinished = disk.get(format::RECOVERED)?.is_some();
    let identity = load_identity(disk)?.filter(|_| unfinished);
    identity.map_or(Ok(()), |identity| Err(OpenError::RecoveryUnfinished(identity.node)))
}

/// Replaces all configuration changes from index `next` onwards with empty entries. Those changes were proposed for the
/// old cluster, which has been lost.
fn blank_conf_changes<D: Disk>(disk: &D, mut next: u64, batch: &mut Batch) -> Result<(), OpenError> {
    loop {
        let chunk = disk.scan(&entry_key(next), format::ENTRIES_END, SCAN_BYTES)?;
        if chunk.is_empty() {
            return Ok(());
        }
        for (key, value) in chunk {
            let Entry { index, term, entry_type, .. } = format::decode_entry(&key, &value)?;
            if entry_type != EntryType::EntryNormal as i32 {
                batch.put(key, format::encode_entry(&Entry { index, term, ..Entry::default() }));
            }
            next = index + 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Effect, Hello, Input, Replica, SimDisk, bootstrap_log, log::load_peers, read_entries};

    fn identity(node: NodeId) -> Identity {
        Hello { cluster_id: "c".into(), epoch: 1, node, incarnation: "i".into() }
    }

    /// Returns the disk of one of three initial voters. After entry 1, its log has two commands and a configuration
    /// change.
    fn survivor() -> (SimDisk, Applied) {
        let disk = SimDisk::new();
        bootstrap_log(&disk, &identity(2), &[1, 2, 3]).unwrap();
        let applied = bootstrap_state(&disk).unwrap();
        let mut log = Log::open(disk.clone(), &identity(2), &applied, 0, 0).unwrap();
        let command = |index, data: &str| Entry { index, term: 1, data: data.into(), ..Entry::default() };
        // If this change were applied, node 9 would become a voter and nothing could be committed without it.
        let joins = crate::membership::Change::Promote { nodes: vec![9] }.to_conf_change().unwrap();
        let mut change = Entry { data: crate::codec::encode(&joins), ..command(3, "") };
        change.set_entry_type(EntryType::EntryConfChangeV2);
        let (_, batch) = log.append(1, vec![command(2, "a"), change, command(4, "b")], None);
        disk.write(&batch).unwrap();
        disk.sync().unwrap();
        (disk, applied)
    }

    fn open(disk: &SimDisk, applied: Applied) -> Result<(Replica<SimDisk>, Vec<Effect>), OpenError> {
        let identity = load_identity(disk)?.ok_or(OpenError::NotBootstrapped)?;
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        Replica::open(crate::Config::new(identity), disk.clone(), applied, 1, &logger, 0)
    }

    #[test]
    fn recovered_node_leads_and_keeps_its_log() {
        let (disk, mut applied) = survivor();
        let preview = preview_recovery(&disk, &applied).unwrap();
        assert_eq!((preview.last, preview.applied, &preview.to_remove[..]), ((1, 4), 1, &[1, 3][..]));
        assert!(preview.warning().contains("What was confirmed after entry 1 and is not in this log is lost"));
        let recovery = recover(&disk, &applied, 7).unwrap();
        assert_eq!(recovery.identity, Hello { epoch: 7, ..identity(2) });
        applied.conf_state = recovery.conf_state;
        finish_recovery(&disk).unwrap();
        let (mut replica, mut effects) = open(&disk, applied).unwrap();
        let mut commands = Vec::new();
        for _ in 0..10 {
            let mut inputs = Vec::new();
            for effect in effects {
                match effect {
                    Effect::Persist(persist) => {
                        disk.write(&persist.batch).unwrap();
                        inputs.push(Input::Persisted(persist.number));
                    }
                    Effect::Apply(entries) => commands.extend(entries.into_iter().map(|entry| entry.kind)),
                    _ => {}
                }
            }
            effects = replica.step(inputs, 0);
        }
        let texts: Vec<String> = commands.iter().map(|kind| format!("{kind:?}")).collect();
        assert_eq!(
            texts,
            ["Command([97])", "Empty", "Command([98])", "Empty"],
            "the change of the configuration is empty"
        );
        assert!(replica.status().ready);
        assert_eq!(load_peers(&disk, 2).unwrap().removed, [1, 3].into());
    }

    #[test]
    fn node_stops_when_peer_has_newer_epoch() {
        let stops = |hello: Hello| {
            let (disk, applied) = survivor();
            let (mut replica, _) = open(&disk, applied).unwrap();
            let greeting = crate::Greeting {
                hello,
                configured_at: 1,
                member: true,
                durable: 1,
                welcomed: false,
                history: crate::History::default(),
            };
            let effects = replica.step([Input::Hello { connection: 1, greeting }], 0);
            effects.into_iter().find_map(|effect| match effect {
                Effect::Stop(reason) => Some(reason),
                _ => None,
            })
        };
        let later = Hello { epoch: 7, incarnation: "j".into(), ..identity(1) };
        let reason = stops(later.clone()).expect("it stops");
        assert!(reason.contains("recovered without this node") && reason.contains("Keep its data"), "{reason}");
        assert_eq!(stops(Hello { node: 9, ..later.clone() }), None, "node 9 is nobody that it knows");
        assert_eq!(stops(Hello { cluster_id: "d".into(), ..later.clone() }), None, "of another cluster");
        assert_eq!(stops(Hello { epoch: 1, ..later }), None, "of its own time");
    }

    #[test]
    fn interrupted_recovery_blocks_startup_until_finished() {
        let (disk, applied) = survivor();
        let first = recover(&disk, &applied, 7).unwrap();
        let refused = |applied| open(&disk, applied).map(|_| ()).unwrap_err();
        assert_eq!(refused(applied.clone()), OpenError::RecoveryUnfinished(2));
        assert_eq!(super::preview_recovery(&disk, &applied), Err(OpenError::RecoveryUnfinished(2)));
        let alone = Applied { conf_state: first.conf_state.clone(), ..applied };
        assert_eq!(refused(alone.clone()), OpenError::RecoveryUnfinished(2));
        assert_eq!(recover(&disk, &alone, 9).unwrap(), first, "with the epoch it began with");
        finish_recovery(&disk).unwrap();
        finish_recovery(&disk).unwrap();
        assert!(open(&disk, alone).is_ok());
    }

    #[test]
    fn invalid_recovery_leaves_disk_unchanged() {
        let (disk, applied) = survivor();
        let why = |result: Result<Recovery, OpenError>| result.unwrap_err().to_string();
        assert!(why(recover(&disk, &applied, 1)).contains("not above its present epoch 1"));
        let with_voters = |voters: &[NodeId]| Applied {
            conf_state: ConfState { voters: voters.to_vec(), ..ConfState::default() },
            ..applied.clone()
        };
        assert!(why(recover(&disk, &with_voters(&[1, 3]), 2)).contains("removed"));
        assert!(why(recover(&disk, &with_voters(&[2]), 2)).contains("only voter"));
        assert!(why(recover(&disk, &Applied { index: 9, ..applied.clone() }, 2)).contains("does not hold"));
        let joiner = SimDisk::new();
        bootstrap_log(&joiner, &identity(4), &[]).unwrap();
        assert!(why(recover(&joiner, &Applied::default(), 2)).contains("holds nothing"));
        assert_eq!(recover(&SimDisk::new(), &applied, 2), Err(OpenError::NotBootstrapped));
        assert_eq!(load_identity(&disk), Ok(Some(identity(2))));
        let kept = read_entries(&disk, 3, 4).unwrap();
        assert_eq!(kept[0].get_entry_type(), EntryType::EntryConfChangeV2);
    }
}
