//! Detects replicas whose state has diverged (trap 25 in `tests/README.md`).
//!
//! Each replica keeps a hash chain over the entries it applies, and the replicas compare their hashes at agreed
//! indexes. A node that differs from the majority stops with an error. If no majority agrees, all nodes stop.

use std::collections::BTreeMap;

use crate::NodeId;

/// The value of a hash chain.
type Hash = [u8; 32];

/// The maximum number of log indexes whose hashes are kept. The limit is needed because a comparison may never
/// complete, for example if a node was offline.
const MAX_COMPARISONS: usize = 16;

/// The result of comparing the replicas' hashes at one index.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// No action is needed: this node agrees with the majority, or too few hashes are known.
    Fine,
    /// The hashes at this index differ, but a majority may still agree.
    Disputed(u64),
    /// This node must stop, for the given reason.
    Stop(String),
}

/// The reported hashes, by log index and node.
#[derive(Debug, Default)]
pub(crate) struct StateHashes {
    hashes: BTreeMap<u64, BTreeMap<NodeId, Hash>>,
}

impl StateHashes {
    /// Records a node's state hash as of the entry at `index`, and compares it with the other nodes' hashes. Only
    /// voters count towards a majority.
    pub(crate) fn record(&mut self, me: NodeId, voters: &[NodeId], node: NodeId, index: u64, hash: Hash) -> Verdict {
        self.hashes.entry(index).or_default().insert(node, hash);
        while self.hashes.len() > MAX_COMPARISONS {
            self.hashes.pop_first();
        }
        let Some(hashes) = self.hashes.get(&index) else { return Verdict::Fine };
        let mut counts: BTreeMap<Hash, usize> = BTreeMap::new();
        for hash in voters.iter().filter_map(|voter| hashes.get(voter)) {
            *counts.entry(*hash).or_default() += 1;
        }
        let heard: usize = counts.values().sum();
        let majority = voters.len() / 2 + 1;
        let Some((most_common, count)) = counts.iter().max_by_key(|(_, count)| **count) else { return Verdict::Fine };
        if *count >= majority {
            return match hashes.get(&me) {
                Some(own) if own != most_common => Verdict::Stop(minority_message(index)),
                _ => Verdict::Fine,
            };
        }
        if *count + (voters.len() - heard) < majority {
            return Verdict::Stop(no_majority_message(index));
        }
        if counts.len() > 1 { Verdict::Disputed(index) } else { Verdict::Fine }
    }
}

fn minority_message(index: u64) -> String {
    format!(
        "this node's state after entry {index} differs from what a majority holds: its disk or memory is damaged, or it runs another \
         release. It must not serve any more: remove it from the cluster, check the machine, and let it join again under a new number"
    )
}

fn no_majority_message(index: u64) -> String {
    format!(
        "after entry {index} no majority of the replicas holds the same state: every node stops before more is written. Keep all data \
         directories as they are, and restore the cluster from a backup or from the node you trust (`lectern-server recover`)"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run(voters: &[NodeId], reports: &[(NodeId, u8)]) -> Verdict {
        let mut state_hashes = StateHashes::default();
        let mut verdict = Verdict::Fine;
        for (node, hash) in reports {
            verdict = state_hashes.record(1, voters, *node, 1_000, [*hash; 32]);
        }
        verdict
    }

    #[test]
    fn matching_hashes_are_accepted() {
        assert_eq!(run(&[1, 2, 3], &[(1, 7), (2, 7), (3, 7)]), Verdict::Fine);
    }

    #[test]
    fn node_stops_only_if_it_differs_from_the_majority() {
        assert_eq!(run(&[1, 2, 3], &[(1, 8), (2, 7)]), Verdict::Disputed(1_000));
        assert!(matches!(run(&[1, 2, 3], &[(1, 8), (2, 7), (3, 7)]), Verdict::Stop(why) if why.contains("majority")));
        assert_eq!(run(&[1, 2, 3], &[(1, 7), (2, 7), (3, 8)]), Verdict::Fine);
    }

    #[test]
    fn all_nodes_stop_when_no_majority_agrees() {
        assert!(matches!(run(&[1, 2, 3], &[(1, 6), (2, 7), (3, 8)]), Verdict::Stop(why) if why.contains("every node")));
        assert!(matches!(run(&[1, 2], &[(1, 6), (2, 7)]), Verdict::Stop(_)));
    }

    #[test]
    fn diverged_learner_stops_but_voters_keep_running() {
        assert!(matches!(run(&[2, 3, 4], &[(2, 7), (3, 7), (1, 8)]), Verdict::Stop(_)));
        assert_eq!(run(&[1, 2, 3], &[(1, 7), (2, 7), (9, 8)]), Verdict::Fine);
    }
}
