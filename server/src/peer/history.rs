//! Converts the history in a hello between the wire format and the replica's types.

use lectern_proto::internal::v1::{CommandSample, Hello, NodeHistory, NodeRun, NodeSighting};
use lectern_proto::v1::{HistoryKind, OtherHistory};
use lectern_raft::{Conflict, History, Run, Sample, Samples, Sighting};

pub(super) fn encode(history: History) -> NodeHistory {
    let run = |Run { number, id }| Some(NodeRun { number, id });
    let sighting = |seen: Sighting| NodeSighting {
        incarnation: seen.incarnation,
        run: run(seen.run),
        applied_index: seen.applied,
    };
    let sample = |Sample { index, term, digest }| CommandSample { index, term, digest };
    NodeHistory {
        run: run(history.run),
        applied_index: history.applied_index,
        applied_term: history.applied_term,
        opening: history.samples.opening.map(sample),
        latest: history.samples.latest.map(sample),
        sighting: history.sighting.map(sighting),
        rolled_back: history.conflict == Some(Conflict::RolledBack),
        forked: history.conflict == Some(Conflict::Forked),
    }
}

pub(super) fn decode(history: NodeHistory) -> History {
    let sighting = |seen: NodeSighting| {
        Some(Sighting { incarnation: seen.incarnation, run: run(seen.run?), applied: seen.applied_index })
    };
    let sample = |CommandSample { index, term, digest }| Sample { index, term, digest };
    let fork = history.forked.then_some(Conflict::Forked);
    History {
        run: history.run.map_or_default(run),
        applied_index: history.applied_index,
        applied_term: history.applied_term,
        samples: Samples { opening: history.opening.map(sample), latest: history.latest.map(sample) },
        sighting: history.sighting.and_then(sighting),
        conflict: history.rolled_back.then_some(Conflict::RolledBack).or(fork),
    }
}

/// Returns the report that the sender of `hello` has applied an entry.
pub(super) fn sighting(hello: &Hello, applied: u64) -> Sighting {
    let current_run = hello.history.as_ref().and_then(|history| history.run).unwrap_or_default();
    Sighting { incarnation: hello.incarnation.clone(), run: run(current_run), applied }
}

/// Says where the history of the sender of `hello` ends, for operators.
pub(super) fn summary(hello: &Hello, own_epoch: u64) -> OtherHistory {
    let kind = if hello.epoch > own_epoch { HistoryKind::Recovered } else { HistoryKind::Diverged };

    OtherHistory {
        kind: kind.into(),
        node_id: hello.node_id,
        client_address: hello.client_address.clone(),
        last_index: hello.durable_index,
    }
}

fn run(NodeRun { number, id }: NodeRun) -> Run {
    Run { number, id }
}
