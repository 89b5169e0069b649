//! Builds and validates `Hello` messages, and converts them between the wire format and the replica's types.

use lectern_proto::internal::v1::Hello;
use lectern_raft::Greeting;
use lectern_tls::Name;

use super::history;
use crate::conversion::DATA_FORMAT;
use crate::node::Member;

/// The log position and membership that a node reports in its hello.
#[derive(Clone, Copy, Debug)]
pub(super) struct LogStatus {
    /// The log index up to which the node knows the configuration.
    pub(super) configured_at: u64,
    /// True if the node is a member as of `configured_at`.
    pub(super) member: bool,
    /// The last durable log index.
    pub(super) durable_index: u64,
}

/// Builds this node's hello for peer `to`, with its identity, boot ID, addresses and log status.
pub(super) fn introduce(
    own: &lectern_raft::Hello,
    boot: &[u8],
    description: &Member,
    log_status: LogStatus,
    to: u64,
) -> Hello {
    let LogStatus { configured_at, member, durable_index } = log_status;
    Hello {
        format: DATA_FORMAT,
        cluster_id: own.cluster_id.clone(),
        epoch: own.epoch,
        node_id: own.node,
        incarnation: own.incarnation.clone(),
        to_node_id: to,
        client_address: description.client_address.clone(),
        peer_address: description.peer_address.clone(),
        version: description.version.clone(),
        max_feature_level: description.max_feature_level,
        configured_at,
        member,
        boot: boot.to_vec(),
        durable_index,
        ..Hello::default()
    }
}

/// Checks that a hello is meant for this node, and converts it to a `Greeting` for the replica. `welcomed` is true if
/// the peer has already accepted this node's hello.
pub(super) fn to_greeting(hello: &Hello, own: &lectern_raft::Hello, welcomed: bool) -> Result<Greeting, String> {
    require_same_format(hello, own.node)?;
    if hello.to_node_id != own.node {
        return Err(format!(
            "node {} expected node {} here, but this is node {}; correct its [peers] addresses",
            hello.node_id, hello.to_node_id, own.node
        ));
    }
    if hello.node_id == own.node || hello.node_id == 0 {
        return Err(format!("two nodes run as node {}; give each its own number", own.node));
    }
    Ok(Greeting {
        hello: identity(hello),
        configured_at: hello.configured_at,
        member: hello.member,
        durable: hello.durable_index,
        welcomed,
        history: history::decode(hello.history.clone().unwrap_or_default()),
    })
}

/// Rejects a hello from a release with another data format. Both sides show the reason, so it names both nodes.
pub(super) fn require_same_format(hello: &Hello, own_node: u64) -> Result<(), String> {
    if hello.format == DATA_FORMAT {
        return Ok(());
    }
    Err(format!(
        "node {own_node} runs release {}, and node {} release {}; they connect once both have the same data format",
        env!("CARGO_PKG_VERSION"),
        hello.node_id,
        hello.version
    ))
}

/// Rejects a hello whose identity doesn't match the connection's certificate.
pub(super) fn require_certified(hello: &Hello, certified: Option<&Name>) -> Result<(), String> {
    let claimed = Name::Node { cluster: hello.cluster_id.clone(), node: hello.node_id };
    match certified {
        Some(name) if *name == claimed => Ok(()),
        Some(name) => Err(format!(
            "it claims to be {} of cluster {}, but its certificate is for {} of cluster {}",
            claimed.describe(),
            claimed.cluster(),
            name.describe(),
            name.cluster()
        )),
        None => Err(format!("it claims to be {}, but has no certificate", claimed.describe())),
    }
}

pub(super) fn identity(hello: &Hello) -> lectern_raft::Hello {
    lectern_raft::Hello {
        cluster_id: hello.cluster_id.clone(),
        epoch: hello.epoch,
        node: hello.node_id,
        incarnation: hello.incarnation.clone(),
    }
}

/// Extracts the sender's addresses and version from a hello.
pub(super) fn member(hello: &Hello) -> Member {
    Member {
        client_address: hello.client_address.clone(),
        peer_address: hello.peer_address.clone(),
        version: hello.version.clone(),
        max_feature_level: hello.max_feature_level,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn own(node: u64) -> lectern_raft::Hello {
        lectern_raft::Hello { cluster_id: "c".into(), epoch: 1, node, incarnation: "i".into() }
    }

    fn make_hello(from: u64, to: u64) -> Hello {
        let log_status = LogStatus { configured_at: 0, member: false, durable_index: 0 };
        introduce(&own(from), b"boot", &Member::default(), log_status, to)
    }

    #[test]
    fn valid_hello_converts_to_greeting() {
        let log_status = LogStatus { configured_at: 7, member: true, durable_index: 9 };
        let hello = introduce(&own(1), b"boot", &Member::default(), log_status, 2);
        let greeting = Greeting {
            hello: own(1),
            configured_at: 7,
            member: true,
            durable: 9,
            welcomed: true,
            history: lectern_raft::History::default(),
        };
        assert_eq!(to_greeting(&hello, &own(2), true), Ok(greeting));
    }

    #[test]
    fn hello_must_match_certificate() {
        let hello = make_hello(1, 2);
        let name = |cluster: &str, node| Name::Node { cluster: cluster.into(), node };
        assert_eq!(require_certified(&hello, Some(&name("c", 1))), Ok(()));
        let operator = Name::Operator { cluster: "c".into(), name: "ada".into() };
        for other in [Some(name("c", 2)), Some(name("d", 1)), Some(operator), None] {
            assert!(require_certified(&hello, other.as_ref()).is_err(), "{other:?}");
        }
    }

    #[test]
    fn rejects_wrong_recipient_format_or_sender() {
        let wrong_address = make_hello(1, 3);
        let newer = Hello { format: DATA_FORMAT + 1, ..make_hello(1, 2) };
        let duplicate = make_hello(2, 2);
        for hello in [wrong_address, newer, duplicate] {
            assert!(to_greeting(&hello, &own(2), false).is_err(), "{hello:?}");
        }
    }
}
