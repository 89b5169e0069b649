//! Simulated clients. They propose writes, retry writes that were refused or have an unknown outcome, and read.

use std::collections::BTreeMap;

use lectern_raft::{Committed, Input, NodeId, Refused, Reply, RequestId, Role};

use crate::{
    checks::{Outcome, ensure},
    clocks::MAX_CLOCK_ERROR_MS,
    machine::Machine,
    node::{Delivery, ProposalKind},
    world::{Event, World},
};

/// The size of each seed's range of request numbers. A request number encodes both the seed and a counter, so the
/// command can be derived from that number alone.
const REQUESTS_PER_SEED: u64 = 1 << 24;

/// A proposal that hasn't been answered yet.
#[derive(Clone, Copy, Debug)]
struct Proposal {
    node: NodeId,
    /// The client's request number, or 0 if the leader made the proposal itself.
    request: u64,
    /// The error of the clock that stamped the proposal, in milliseconds.
    clock_error_ms: i64,
}

/// A read that hasn't been answered yet.
#[derive(Clone, Copy, Debug)]
struct PendingRead {
    node: NodeId,
    term: u64,
    /// The log index and request number of the last write acknowledged before this read began.
    last_write: (u64, u64),
    /// The highest applied index seen by earlier reads, as of the start of this read.
    max_read_index: u64,
}

/// Tracks the clients' pending requests and the responses they have received.
#[derive(Debug, Default)]
pub(crate) struct Clients {
    last_id: RequestId,
    proposals: BTreeMap<RequestId, Proposal>,
    /// Requests waiting to be retried.
    retries: Vec<u64>,
    reads: BTreeMap<RequestId, PendingRead>,
    /// The log index and request number of the last acknowledged write.
    last_write: (u64, u64),
    /// The numbers of all acknowledged requests.
    acknowledged: Vec<u64>,
    /// The highest applied index that any read has seen.
    max_read_index: u64,
    /// The log index of the first acknowledged write that was proposed after all faults were healed.
    pub(crate) write_after_healing: Option<u64>,
    /// The ID of the first request sent after all faults were healed.
    first_id_after_healing: Option<RequestId>,
}

impl Clients {
    /// Returns true if all requests sent before faults were healed have been answered. Requests to a node that crashed
    /// don't count.
    pub(crate) fn all_answered(&self) -> bool {
        let from = self.first_id_after_healing.unwrap_or(0);
        self.proposals.range(..from).next().is_none() && self.reads.range(..from).next().is_none()
    }

    pub(crate) fn next_id(&mut self) -> RequestId {
        self.last_id += 1;
        self.last_id
    }

    /// Registers a proposal that the leader makes itself, without a client.
    pub(crate) fn add_internal_proposal(&mut self, id: RequestId, node: NodeId) {
        self.proposals.insert(id, Proposal { node, request: 0, clock_error_ms: 0 });
    }

    /// Forgets a registered proposal, because there turned out to be no command to propose.
    pub(crate) fn withdraw(&mut self, id: RequestId) {
        self.proposals.remove(&id);
    }

    pub(crate) fn record_clock_error(&mut self, id: RequestId, error_ms: i64) {
        if let Some(proposal) = self.proposals.get_mut(&id) {
            proposal.clock_error_ms = error_ms;
        }
    }

    /// Forgets the writes and reads that were lost when the cluster lost its majority. `effective` maps each surviving
    /// request to its log index, and `kept` is the last surviving index.
    pub(crate) fn apply_recovery(&mut self, effective: &BTreeMap<u64, u64>, kept: u64) {
        self.acknowledged.retain(|request| effective.contains_key(request));
        let surviving = self.acknowledged.iter().filter_map(|request| Some((*effective.get(request)?, *request)));
        self.last_write = surviving.max().unwrap_or_default();
        self.max_read_index = self.max_read_index.min(kept);
    }

    /// Returns the numbers of all acknowledged requests.
    pub(crate) fn acknowledged(&self) -> &[u64] {
        &self.acknowledged
    }
}

impl<M: Machine> World<M> {
    /// Sends a random read or write to a node, and schedules the next client request.
    pub(crate) fn run_client(&mut self) -> Outcome {
        let delay = if self.healed { 40 } else { 1 + self.rng.below(2 * self.plan.client_gap_ms) };
        self.schedule(delay, Event::Client);
        let Some(node) = self.choose_node() else { return Ok(()) };
        let id = self.clients.next_id();
        if self.rng.chance(self.plan.reads_permille) {
            let Clients { last_write, max_read_index, .. } = self.clients;
            let term = self.nodes[&node].role.term;
            self.clients.reads.insert(id, PendingRead { node, term, last_write, max_read_index });
            return self.feed(node, Input::Read { id });
        }
        let retry = !self.clients.retries.is_empty() && self.rng.chance(500);
        let request = if retry { self.clients.retries.pop() } else { None };
        let request = request.unwrap_or(self.seed * REQUESTS_PER_SEED + id);
        self.clients.proposals.insert(id, Proposal { node, request, clock_error_ms: 0 });
        self.checks.counters.proposals += 1;
        self.deliver(node, Delivery::Propose { id, kind: ProposalKind::Request(request) })
    }

    /// Picks a running node to send a request to, usually the leader.
    fn choose_node(&mut self) -> Option<NodeId> {
        let up: Vec<NodeId> = self.nodes.iter().filter(|(_, node)| node.is_up()).map(|(id, _)| *id).collect();
        let leads = |id: &NodeId| self.nodes[id].role.role == Role::Leader;
        let leaders: Vec<NodeId> = up.iter().copied().filter(leads).collect();
        let any_node = self.rng.chance(self.plan.any_node_permille);
        let choice = if any_node || leaders.is_empty() { up } else { leaders };
        self.rng.pick(&choice).copied()
    }

    /// Handles a node's reply to a client request.
    pub(crate) fn on_reply(&mut self, node: NodeId, reply: &Reply) -> Outcome {
        match reply {
            Reply::Appended { id, .. } => {
                let off = self.clients.proposals.get(id).map_or(0, |proposal| proposal.clock_error_ms);
                ensure(self.has_too_few_clocks() || off.abs() < MAX_CLOCK_ERROR_MS, || {
                    format!("node {node} stamps with a clock that is {off} ms off")
                })
            }
            Reply::ProposalRefused { id, why } => {
                self.checks.counters.refused += 1;
                self.checks.counters.busy += u64::from(*why == Refused::Busy);
                self.checks.counters.clock_refusals += u64::from(*why == Refused::Clock);
                self.retry_later(*id);
                Ok(())
            }
            Reply::OutcomeUnknown { id } => {
                self.checks.counters.unknown += 1;
                self.retry_later(*id);
                Ok(())
            }
            Reply::ReadRefused { id, .. } => {
                self.checks.counters.reads_refused += 1;
                self.clients.reads.remove(id);
                Ok(())
            }
            Reply::ReadReady { id, index } => self.check_read(node, *id, *index),
        }
    }

    /// Checks that a read is linearizable. The node's state must include all writes that were acknowledged, or seen by
    /// another read, before this read began.
    fn check_read(&mut self, node: NodeId, id: RequestId, index: u64) -> Outcome {
        let Some(read) = self.clients.reads.remove(&id) else { return Ok(()) };
        self.check_serving(node)?;
        let PendingRead { term, last_write: (floor, request), max_read_index, .. } = read;
        let (state, role) = (&self.nodes[&node].state, &self.nodes[&node].role);
        let applied = state.applied.index;
        let counters = &mut self.checks.counters;
        counters.reads += 1;
        counters.reads_at_followers += u64::from(role.role != Role::Leader);
        counters.reads_across_leaders += u64::from(role.term != term);
        ensure(applied >= index, || format!("node {node} reads at {index} what it has applied up to {applied} only"))?;
        ensure(index >= floor, || format!("node {node} reads at {index}, but {floor} was acknowledged before"))?;
        ensure(applied >= max_read_index, || {
            format!("node {node} shows entry {applied}, but a read has shown {max_read_index} before")
        })?;
        ensure(request == 0 || state.machine.holds(request), || {
            format!("node {node} reads a state without the acknowledged request {request}")
        })?;
        self.clients.max_read_index = self.clients.max_read_index.max(applied);
        Ok(())
    }

    fn retry_later(&mut self, id: RequestId) {
        if let Some(proposal) = self.clients.proposals.remove(&id)
            && proposal.request != 0
        {
            self.clients.retries.push(proposal.request);
        }
    }

    /// Acknowledges a write to its client, once the node that proposed the entry has applied it.
    pub(crate) fn acknowledge(&mut self, entry: &Committed) {
        let Some((id, proposal)) = entry.proposal.and_then(|id| Some((id, self.clients.proposals.remove(&id)?))) else {
            return;
        };
        if proposal.request == 0 {
            return;
        }
        self.checks.counters.acknowledged += 1;
        self.clients.last_write = self.clients.last_write.max((entry.index, proposal.request));
        self.clients.acknowledged.push(proposal.request);
        if self.clients.first_id_after_healing.is_some_and(|from| id >= from) {
            self.clients.write_after_healing.get_or_insert(entry.index);
        }
    }

    /// Abandons the requests pending on a crashed node. The node's proposals may or may not take effect, so they are
    /// retried.
    pub(crate) fn abandon_requests(&mut self, node: NodeId) {
        let at_node = self.clients.proposals.iter().filter(|(_, proposal)| proposal.node == node);
        let lost: Vec<RequestId> = at_node.map(|(id, _)| *id).collect();
        for id in lost {
            self.retry_later(id);
        }
        self.clients.reads.retain(|_, read| read.node != node);
    }

    /// Marks the start of the healed phase. Only writes proposed from now on count as progress.
    pub(crate) fn expect_progress(&mut self) {
        self.clients.first_id_after_healing = Some(self.clients.last_id + 1);
        self.clients.write_after_healing = None;
    }
}
