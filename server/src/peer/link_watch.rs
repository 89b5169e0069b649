//! Watches the peers' bulk connections, and carries the replica's link reports (`server/raft/src/stall.rs`).

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use lectern_proto::internal::v1 as wire;
use lectern_raft::{LINK_SILENCE_MS, LinkReport, Mark, NodeId, PacketProbe, StateReport};
use tokio::sync::watch;

use crate::listener::LastRead;

/// The state of this node's links, shared by the connections and the Raft thread.
#[derive(Default)]
pub(crate) struct LinkWatch {
    /// Each peer's newest inbound bulk connection.
    inbound: Mutex<BTreeMap<NodeId, LastRead>>,
    report: Mutex<LinkReport>,
    /// Changes each time that a probe finds the link to the leader lossy.
    pub(super) leader_link_lossy: watch::Sender<()>,
}

impl LinkWatch {
    pub(super) fn watch(&self, peer: NodeId, connection: LastRead) {
        self.inbound.lock().unwrap_or_else(PoisonError::into_inner).insert(peer, connection);
    }

    /// Returns the peers whose bulk connection delivers bytes. An idle one still delivers keep-alive pings.
    pub(crate) fn receiving(&self) -> Vec<NodeId> {
        let silence = Duration::from_millis(LINK_SILENCE_MS);
        let inbound = self.inbound.lock().unwrap_or_else(PoisonError::into_inner);
        inbound.iter().filter(|(_, read)| read.is_within(silence)).map(|(peer, _)| *peer).collect()
    }

    /// Sets the report that the next probes carry.
    pub(crate) fn set_report(&self, report: LinkReport) {
        *self.report.lock().unwrap_or_else(PoisonError::into_inner) = report;
    }

    pub(super) fn report(&self) -> wire::LinkReport {
        let report = self.report.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let LinkReport { receives_from, disk_hung, gave_way, stalled_ms, probes, state } = report;
        let probes = probes.into_iter().map(|PacketProbe { peer, is_lossy, age_ms }| wire::PacketProbe {
            peer,
            is_lossy,
            age_ms,
        });
        let mark = state.mark.map(|Mark { format, term, index }| wire::StateMark { format, term, index });
        let state = Some(wire::StateReport { term: state.term, mark, applied_index: state.applied });
        wire::LinkReport { receives_from, disk_hung, gave_way, stalled_ms, probes: probes.collect(), state }
    }
}

pub(super) fn from_wire(report: wire::LinkReport) -> LinkReport {
    let wire::LinkReport { receives_from, disk_hung, gave_way, stalled_ms, probes, state } = report;
    let probes =
        probes.into_iter().map(|wire::PacketProbe { peer, is_lossy, age_ms }| PacketProbe { peer, is_lossy, age_ms });
    let state = state.unwrap_or_default();
    let mark = state.mark.map(|wire::StateMark { format, term, index }| Mark { format, term, index });
    let state = StateReport { term: state.term, mark, applied: state.applied_index };
    LinkReport { receives_from, disk_hung, gave_way, stalled_ms, probes: probes.collect(), state }
}
