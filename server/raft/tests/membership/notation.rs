//! A one-line notation for test clusters, such as `v1* v2 v3:off300 l4:new e5`.
//!
//! Each word is a node: `v` is a voter, `l` a learner and `e` an enrolled node. `*` marks the leader. A node has been
//! healthy for a long time, unless a suffix says otherwise:
//!
//! - `off300`: the node has not responded for 300 s.
//! - `behind`: the node responds, but its log is behind.
//! - `new`: the node has been healthy for only 5 s.
//! - `drained`, `leave`: an operator has asked to drain or remove the node.

use lectern_raft::membership::{DesiredState, MemberRole, NodeObservation, Observations};

/// The current time in every test cluster, in milliseconds.
pub const NOW: u64 = 1_000_000_000;

/// Parses a line of cluster notation into the leader's observations.
pub fn parse_cluster(line: &str) -> Observations {
    let mut observed =
        Observations { leader: 0, ready: true, joint: false, busy: false, contact_since: Some(0), nodes: [].into() };
    for word in line.split_whitespace() {
        let mut parts = word.split(':');
        let name = parts.next().unwrap();
        let node = name[1..].trim_end_matches('*').parse().unwrap();
        if name.ends_with('*') {
            observed.leader = node;
        }
        let role = match &name[..1] {
            "v" => MemberRole::Voter,
            "l" => MemberRole::Learner,
            "e" => MemberRole::Enrolled,
            other => panic!("no place {other}"),
        };
        let mut observation = NodeObservation {
            role,
            desired: DesiredState::Stay,
            silent_since: None,
            healthy_since: Some(0),
            matched: 100,
        };
        for part in parts {
            match part {
                "drained" => observation.desired = DesiredState::Drained,
                "leave" => observation.desired = DesiredState::Leave,
                "behind" => observation.healthy_since = None,
                "new" => observation.healthy_since = Some(NOW - 5_000),
                off => {
                    let seconds: u64 = off.strip_prefix("off").unwrap().parse().unwrap();
                    (observation.silent_since, observation.healthy_since) = (Some(NOW - seconds * 1_000), None);
                }
            }
        }
        observed.nodes.insert(node, observation);
    }
    assert!(observed.nodes.contains_key(&observed.leader), "{line}: somebody leads");
    observed
}
