//! Simulated connections. A node can only send messages to a peer once both have accepted each other's hello.

use lectern_raft::{Greeting, Hello, HelloRejection, Input, NodeId};

use crate::{
    checks::{Outcome, ensure},
    machine::Machine,
    world::{Event, World},
};

/// Builds a connection ID from the sender's generation and whether its hello is a reply.
fn connection_id(generation: u64, is_reply: bool) -> u64 {
    generation * 2 + u64::from(is_reply)
}

impl<M: Machine> World<M> {
    /// Sends a hello to every reachable peer that this node isn't connected to.
    pub(crate) fn dial_peers(&mut self, id: NodeId) {
        for peer in self.ids().into_iter().filter(|peer| *peer != id) {
            let reachable = !self.network.is_cut_either_way(id, peer) && self.have_same_format(id, peer);
            if !reachable || self.connections.contains(&(id, peer)) || !self.nodes[&peer].is_up() {
                continue;
            }
            if let Some(greeting) = self.greeting(id, peer, false) {
                let (connection, delay) = (connection_id(self.nodes[&id].generation, false), 1 + self.rng.below(3));
                self.transmit(delay, id, peer, Input::Hello { connection, greeting });
            }
        }
    }

    fn greeting(&self, id: NodeId, peer: NodeId, welcomed: bool) -> Option<Greeting> {
        let status = self.nodes[&id].status()?;
        let hello = self.nodes[&id].config.hello.clone();
        let (configured_at, member, durable) = (status.configured_at, status.is_member(), status.durable_index);
        let history = self.nodes[&id].replica.as_ref().map(|replica| replica.histories().for_peer(peer))?;
        Some(Greeting { hello, configured_at, member, durable, welcomed, history })
    }

    /// Continues a handshake after node `id` has accepted or rejected the hello from `peer`.
    pub(crate) fn on_handshake_result(
        &mut self,
        id: NodeId,
        connection: u64,
        peer: NodeId,
        result: &Result<Hello, HelloRejection>,
    ) -> Outcome {
        let (generation, is_reply) = (connection / 2, connection % 2 == 1);
        if let Err(rejection) = result {
            self.check_rejection(id, peer, rejection)?;
            if rejection.removed && !is_reply {
                self.checks.members.record_removal_notice(peer);
                let input = Input::HelloRejected { by: self.nodes[&id].config.hello.clone() };
                self.schedule(2, Event::InputForGeneration { node: peer, generation, input });
            }
            return Ok(());
        }
        if self.nodes[&peer].generation != generation {
            // The peer has crashed since it sent the hello.
            return Ok(());
        }
        let impostor = self.nodes[&peer].wiped && self.knows_original_disk(id, peer);
        ensure(!impostor, || format!("node {id} accepts node {peer}, which has lost its disk since they met"))?;
        if is_reply {
            self.connections.insert((id, peer));
            if !self.nodes[&peer].wiped {
                self.met.insert((id, peer));
            }
            self.schedule(1, Event::CompareClocks(id));
            return Ok(());
        }
        let Some(greeting) = self.greeting(id, peer, true) else { return Ok(()) };
        let delay = 1 + self.rng.below(5);
        let answer = Input::Hello { connection: connection_id(self.nodes[&id].generation, true), greeting };
        // The reply is dropped if the peer crashes before it arrives.
        self.schedule(delay, Event::InputForGeneration { node: peer, generation, input: answer });
        Ok(())
    }

    /// Checks that node `id` had a valid reason to reject the hello from `peer`. The rejection is valid if one of the
    /// two nodes has lost its disk, has been removed, or isn't a member yet.
    fn check_rejection(&mut self, id: NodeId, peer: NodeId, rejection: &HelloRejection) -> Outcome {
        let counters = &mut self.checks.counters;
        counters.hellos_turned_away += 1;
        counters.wiped_turned_away += u64::from(self.nodes[&peer].wiped && !rejection.removed);
        let outside = |node: &NodeId| {
            let known = self.nodes[&id].status();
            known.is_some_and(|status| !lectern_raft::members(&status.conf_state).contains(node))
        };
        let gone = |node: &NodeId| self.checks.members.is_removed(*node);
        let justified = if rejection.removed {
            gone(&peer) || outside(&peer)
        } else {
            // Two other kinds of rejection are valid:
            // - The peer is a joining node, which may not have been a member yet when it sent the hello.
            // - The peer's hello arrived after a newer report of its applied index. The log position in the hello then
            //   makes the peer look as if it had lost entries, so it is rejected once.
            let overtaken = rejection.reason.contains("comes back with a log that ends");
            overtaken
                || [id, peer].iter().any(|node| self.nodes[node].wiped || self.nodes[node].rolled_back || gone(node))
                || self.nodes[&peer].joined
        };
        ensure(justified, || format!("node {id} turns node {peer} away: {rejection:?}"))
    }

    /// Records that node `id` has processed messages from the given peers.
    ///
    /// Also checks that node `id` ignores any peer that it knows to have lost its disk. Messages that the peer sent
    /// before losing the disk may still arrive.
    pub(crate) fn record_messages(&mut self, id: NodeId, from: &[NodeId]) -> Outcome {
        let now = self.now;
        for peer in from {
            self.node(id).last_heard.insert(*peer, now);
            if !self.nodes[peer].wiped {
                continue;
            }
            let node = &self.nodes[&id];
            let enrolled = node.reported_roster.records().get(peer).and_then(|record| record.incarnation.as_ref());
            let known_wiped = enrolled
                .is_some_and(|known_wiped| *known_wiped != self.nodes[peer].config.hello.incarnation)
                && self.connections.contains(&(*peer, id));
            let listened = node.status().is_some_and(|status| {
                status.peers.iter().any(|status| status.node == *peer && status.silent_ms == Some(0))
            });
            ensure(!known_wiped || !listened, || {
                format!("node {id} listens to node {peer}, whose disk it knows to be another than the one that joined")
            })?;
        }
        Ok(())
    }

    /// Returns an input that passes the node's current roster to its replica, or `None` if this run has no membership
    /// changes.
    pub(crate) fn roster_input(&mut self, id: NodeId) -> Option<Input> {
        self.plan.churn.as_ref()?;
        let node = self.node(id);
        node.reported_roster = node.state.roster.clone();
        Some(Input::Roster(node.reported_roster.clone()))
    }

    /// Returns true if node `id` remembers connecting to `peer` while the peer had its original disk.
    fn knows_original_disk(&self, id: NodeId, peer: NodeId) -> bool {
        !self.nodes[&id].wiped && self.met.contains(&(id, peer))
    }

    /// Breaks the connections between two nodes, notifies both, and starts reconnecting.
    pub(crate) fn break_connection(&mut self, one: NodeId, other: NodeId) {
        for (from, to) in [(one, other), (other, one)] {
            if self.connections.remove(&(from, to)) {
                self.network.reset_connection(from, to);
                let delay = 1 + self.rng.below(20);
                self.schedule(delay, Event::Input { node: from, input: Input::PeerLost { peer: to, refused: false } });
            }
        }
        for node in [one, other].into_iter().filter(|node| self.nodes.contains_key(node)).collect::<Vec<_>>() {
            self.dial_peers(node);
        }
    }
}
