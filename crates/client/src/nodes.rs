//! Tracks the cluster's known nodes, and picks the node for the next call.

use std::collections::BTreeMap;
use std::hash::{BuildHasher as _, RandomState};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use lectern_tls::{Connector, Trust};
use tokio::time::Instant;

use crate::address::{normalise_endpoint, resolve_trust};
use crate::connection::PingTimes;
use crate::node::{Lane, Node};
use crate::{ClientError, ClientOptions, ClusterAddress};

/// How often the list of members is refreshed.
const REDISCOVER_AFTER: Duration = Duration::from_secs(30);
/// A lookup that takes longer than this suggests a silent name server.
const SLOW_LOOKUP: Duration = Duration::from_millis(200);

#[derive(Debug)]
struct NodesState {
    /// How to verify the cluster's identity.
    trust: Trust,
    /// Opens connections to the nodes, with or without TLS.
    connector: Connector,
    nodes: BTreeMap<String, Arc<Node>>,
    /// The order in which nodes are tried: configured addresses first, then discovered ones.
    order: Vec<String>,
    /// The members' addresses, as last reported by a node that had a leader.
    members: Vec<String>,
    /// Decides the order of [`Nodes::shuffled_members`].
    shuffle: RandomState,
    leader: Option<String>,
    /// The epoch of the last status that named a leader, and when it arrived.
    epoch: Option<(u64, Instant)>,
    /// The node that serves an open app's watch, and all of its calls but uploads.
    own_node: Option<String>,
    /// The index in `order` of the node that responded last.
    current: usize,
    /// True once any node has responded.
    answered: bool,
    /// True once a node has reported this program's format, or a newer one.
    has_current_format: bool,
    /// When the list of members was last requested.
    last_discovery: Option<Instant>,
    /// True if the client belongs to an open app.
    stays_open: Arc<AtomicBool>,
    ping_times: Arc<PingTimes>,
}

/// The known nodes, shared by all clones of a client.
#[derive(Debug)]
pub(crate) struct Nodes {
    state: Mutex<NodesState>,
}

impl Nodes {
    pub(crate) fn new(options: &ClientOptions) -> Result<Self, ClientError> {
        let trust = resolve_trust(&options.endpoints, &options.trust)?;
        let connector = trust.node_connector(options.certificate.as_ref());
        let mut state = NodesState {
            trust,
            connector: connector.with_source(options.source_address),
            nodes: BTreeMap::new(),
            order: Vec::new(),
            members: Vec::new(),
            shuffle: RandomState::new(),
            leader: None,
            epoch: None,
            own_node: None,
            current: 0,
            answered: false,
            has_current_format: false,
            last_discovery: None,
            stays_open: Arc::default(),
            ping_times: Arc::new(PingTimes::new(options)),
        };
        for text in &options.endpoints {
            for endpoint in text.trim().parse::<ClusterAddress>()?.endpoints() {
                state.learn(&endpoint, options)?;
            }
        }
        if state.order.is_empty() {
            return Err(ClientError::usage("no server is known; run `connect lectern://HOST:PORT` first"));
        }
        Ok(Self { state: Mutex::new(state) })
    }

    /// Waits for the first lookup of a node's name, for at most `limit`. Timeouts for connecting start after this.
    pub(crate) async fn resolve(&self, node: &Node, limit: Duration) {
        if tokio::time::timeout(SLOW_LOOKUP, node.resolve()).await.is_ok() {
            return;
        }
        // The other names will be just as slow, so look them up meanwhile.
        for other in self.all() {
            tokio::spawn(async move { other.resolve().await });
        }
        let _ = tokio::time::timeout(limit.saturating_sub(SLOW_LOOKUP), node.resolve()).await;
    }

    /// Returns the members' addresses, as last reported by a node that had a leader.
    pub(crate) fn members(&self) -> Vec<String> {
        self.state().members.clone()
    }

    /// Records that the client belongs to an open app. Closes earlier connections, which ping too often for one.
    pub(crate) fn stay_open(&self) {
        let mut state = self.state();
        // The watch's heartbeats name the members.
        state.last_discovery = Some(Instant::now());
        if !state.stays_open.swap(true, Ordering::Relaxed) {
            state.nodes.values().for_each(|node| node.close());
        }
    }

    /// Returns true if any address has accepted a TCP connection.
    pub(crate) fn has_found_listener(&self) -> bool {
        self.state().connector.has_found_listener()
    }

    /// Replaces all known nodes and trust settings with those of `others`.
    pub(crate) fn replace_with(&self, others: Self) {
        *self.state() = others.state.into_inner().unwrap_or_else(PoisonError::into_inner);
    }

    fn state(&self) -> MutexGuard<'_, NodesState> {
        // Poisoning can be ignored: nothing panics while holding the lock, and the state is valid after every
        // statement.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds a member's address, unless connecting to that address would send clear text over a network.
    pub(crate) fn learn(&self, address: &str, options: &ClientOptions) {
        // An invalid address is ignored.
        let _ = self.state().learn(address, options);
    }

    /// Returns true if the client should follow a leader of this epoch. A recovery starts a higher epoch. It was a
    /// mistake if the lower one still has a leader, so the client then stays there.
    pub(crate) fn accept_epoch(&self, epoch: u64) -> bool {
        let mut state = self.state();
        if let Some((known, seen_at)) = state.epoch
            && epoch > known
            && state.leader.is_some()
            && seen_at.elapsed() < REDISCOVER_AFTER
        {
            return false;
        }

        state.epoch = Some((epoch, Instant::now()));
        true
    }

    /// Replaces the list of members, and adds any new addresses to the known nodes.
    pub(crate) fn set_members<'a>(&self, addresses: impl Iterator<Item = &'a str>, options: &ClientOptions) {
        let mut state = self.state();
        let members = addresses.filter_map(|address| state.learn(address, options).ok()).collect();
        state.members = members;
        state.last_discovery = Some(Instant::now());
    }

    /// Returns the addresses to save for the program's next start.
    ///
    /// If possible, the list begins with a node that is currently connected. The first choice is this client's first
    /// address, and the second choice is the node that responded most recently. The addresses of the cluster's members
    /// follow.
    pub(crate) fn next_endpoints(&self) -> Vec<String> {
        let state = self.state();
        let mut first = [state.order.first(), state.order.get(state.current)].into_iter().flatten();
        let first = first.find(|address| state.nodes[*address].is_connected());
        first.into_iter().chain(&state.members).cloned().collect()
    }

    /// Returns the node at `address`, adding it if it is new.
    pub(crate) fn get_or_add(&self, address: &str, options: &ClientOptions) -> Result<Arc<Node>, ClientError> {
        let mut state = self.state();
        let address = state.learn(address, options)?;
        Ok(state.nodes[&address].clone())
    }

    pub(crate) fn set_leader(&self, address: &str, options: &ClientOptions) {
        let mut state = self.state();
        if let Ok(address) = state.learn(address, options) {
            state.leader = Some(address);
        }
    }

    /// Stops sending calls to the node at `address` for being the leader or the app's own node.
    pub(crate) fn turn_away_from(&self, address: &str) {
        let mut state = self.state();
        state.leader.take_if(|leader| leader == address);
        state.own_node.take_if(|own_node| own_node == address);
    }

    /// Sends an open app's calls to the node at `address`.
    pub(crate) fn set_own_node(&self, address: &str) {
        let mut state = self.state();
        // The client may have been redirected to another cluster.
        if state.nodes.contains_key(address) {
            state.own_node = Some(address.into());
        }
    }

    /// Closes the connections that weren't used since the last call, except the one for calls to `address`.
    pub(crate) fn close_unused(&self, address: &str) {
        let state = self.state();
        // An address that isn't a member's stays connected, so that it is saved for the next start.
        for member in &state.members {
            let node = &state.nodes[member];
            node.close_unused(Lane::Uploads);
            if member != address {
                node.close_unused(Lane::Calls);
            }
        }
    }

    /// Returns the members in this client's own random order. If the order were drawn again after each failed move,
    /// more and more clients would draw the node that they already have.
    pub(crate) fn shuffled_members(&self) -> Vec<Arc<Node>> {
        let state = self.state();
        let mut members: Vec<_> = state.members.iter().map(|address| state.nodes[address].clone()).collect();
        members.sort_by_key(|node| state.shuffle.hash_one(&node.address));
        members
    }

    pub(crate) fn leader(&self) -> Option<String> {
        self.state().leader.clone()
    }

    /// Returns true if a node has reported this program's format, or a newer one.
    pub(crate) fn has_current_format(&self) -> bool {
        self.state().has_current_format
    }

    pub(crate) fn record_current_format(&self) {
        self.state().has_current_format = true;
    }

    pub(crate) fn ever_answered(&self) -> bool {
        self.state().answered
    }

    /// Records that some node responded, without changing which node gets reads.
    pub(crate) fn record_contact(&self) {
        self.state().answered = true;
    }

    /// Returns true if the list of members is due for a refresh. In that case the timer is reset, and the caller must
    /// do the refresh.
    pub(crate) fn claim_discovery(&self) -> bool {
        let now = Instant::now();
        let discovered = &mut self.state().last_discovery;
        let is_due = discovered.is_none_or(|at| now.duration_since(at) >= REDISCOVER_AFTER);
        if is_due {
            *discovered = Some(now);
        }
        is_due
    }

    /// Records that the node at `address` responded, so that later reads go to that node.
    pub(crate) fn record_response_from(&self, address: &str) {
        let mut state = self.state();
        state.answered = true;
        let Some(position) = state.order.iter().position(|candidate| candidate == address) else { return };
        state.current = position;
        if state.own_node.is_none() && state.stays_open.load(Ordering::Relaxed) {
            state.own_node = Some(address.into());
        }
    }

    /// Picks the node for the next attempt: the leader if `wants_leader`, or else an open app's own node, or else the
    /// best of the others. A node in `avoid` is only picked if no other node is left.
    pub(crate) fn pick(&self, wants_leader: bool, avoid: &[String]) -> Arc<Node> {
        let state = self.state();
        let is_usable = |address: &&String| !avoid.contains(address);
        let leader = if wants_leader { state.leader.as_ref().filter(is_usable) } else { None };
        let preferred = leader.or(state.own_node.as_ref().filter(is_usable));

        let address = preferred.or_else(|| state.next_best(avoid)).unwrap_or(&state.order[state.current]);
        state.nodes[address].clone()
    }

    /// Returns all nodes, in the order they were added.
    pub(crate) fn all(&self) -> Vec<Arc<Node>> {
        let state = self.state();
        state.order.iter().map(|address| state.nodes[address].clone()).collect()
    }

    /// Returns all nodes, with an open app's own node first.
    pub(crate) fn own_node_first(&self) -> Vec<Arc<Node>> {
        let own_node = self.state().own_node.clone();
        let mut nodes = self.all();
        nodes.sort_by_key(|node| Some(&node.address) != own_node.as_ref());
        nodes
    }

    /// Returns how the client verifies the cluster's identity.
    pub(crate) fn trust(&self) -> Trust {
        self.state().trust.clone()
    }

    pub(crate) fn addresses(&self) -> Vec<String> {
        self.state().order.clone()
    }
}

impl NodesState {
    /// Returns the node to try if none is preferred.
    fn next_best(&self, avoid: &[String]) -> Option<&String> {
        let rotation = self.order.iter().cycle().skip(self.current).take(self.order.len());
        let mut usable = rotation.filter(|address| !avoid.contains(address));
        if !self.stays_open.load(Ordering::Relaxed) {
            return usable.next();
        }

        // An open app saves a handshake if it can. Otherwise, the apps of a failed node spread over the other members,
        // while each app's calls and watch agree on one.
        usable.min_by_key(|address| {
            let node = &self.nodes[*address];
            let rank = if self.members.contains(address) { self.shuffle.hash_one(address) } else { u64::MAX };
            (!node.is_connected(), node.lost_at(), rank)
        })
    }

    /// Adds a node if it is new, and returns its normalised address.
    fn learn(&mut self, address: &str, options: &ClientOptions) -> Result<String, ClientError> {
        let address = normalise_endpoint(address, &self.trust)?;
        if !self.nodes.contains_key(&address) {
            let stays_open = Arc::clone(&self.stays_open);
            let node = Node::new(&address, self.connector.clone(), stays_open, Arc::clone(&self.ping_times), options)?;
            self.nodes.insert(address.clone(), node);
            self.order.push(address.clone());
        }
        Ok(address)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn nodes() -> (Nodes, ClientOptions) {
        let options = ClientOptions::new(["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"]);
        (Nodes::new(&options).unwrap(), options)
    }

    #[test]
    fn picks_leader_for_writes_only() {
        let (nodes, options) = nodes();
        nodes.set_leader("127.0.0.1:3", &options);
        nodes.record_response_from("127.0.0.1:2");
        assert_eq!(nodes.pick(true, &[]).address, "127.0.0.1:3");
        assert_eq!(nodes.pick(false, &[]).address, "127.0.0.1:2");
    }

    #[test]
    fn open_app_keeps_its_node_until_it_fails() {
        let (nodes, _) = nodes();
        nodes.stay_open();
        nodes.set_own_node("127.0.0.1:3");
        nodes.record_response_from("127.0.0.1:2");
        assert_eq!(nodes.pick(false, &[]).address, "127.0.0.1:3");
        assert_eq!(nodes.pick(true, &[]).address, "127.0.0.1:3", "no leader is known");
        assert_eq!(nodes.pick(false, &["127.0.0.1:3".into()]).address, "127.0.0.1:2");

        nodes.turn_away_from("127.0.0.1:3");
        nodes.set_own_node("127.0.0.1:9");
        assert_eq!(nodes.pick(false, &[]).address, "127.0.0.1:2");
    }

    #[tokio::test]
    async fn open_app_prefers_a_connected_node_and_avoids_a_lost_one() {
        let (nodes, options) = nodes();
        nodes.stay_open();
        nodes.set_members(nodes.addresses().iter().map(String::as_str), &options);
        let choices = nodes.shuffled_members();
        assert_eq!(nodes.pick(false, &[]).address, choices[0].address);

        choices[0].record_loss();
        assert_eq!(nodes.pick(false, &[]).address, choices[1].address);

        choices[2].pretend_to_connect();
        assert_eq!(nodes.pick(false, &[]).address, choices[2].address);
    }

    #[tokio::test]
    async fn open_app_closes_its_other_connections() {
        let (nodes, options) = nodes();
        nodes.set_members(nodes.addresses().iter().map(String::as_str), &options);
        nodes.all().iter().for_each(|node| node.pretend_to_connect());

        nodes.close_unused("127.0.0.1:2");

        assert_eq!(nodes.all().iter().map(|node| node.is_connected()).collect::<Vec<_>>(), [false, true, false]);
    }

    #[test]
    fn failed_node_is_tried_last() {
        let (nodes, options) = nodes();
        nodes.set_leader("127.0.0.1:1", &options);
        let avoid = ["127.0.0.1:1".to_owned()];
        assert_eq!(nodes.pick(true, &avoid).address, "127.0.0.1:2");
        nodes.turn_away_from("127.0.0.1:2");
        assert_eq!(nodes.leader().as_deref(), Some("127.0.0.1:1"));
        nodes.turn_away_from("127.0.0.1:1");
        assert_eq!(nodes.leader(), None);
        let all = nodes.addresses();
        assert_eq!(nodes.pick(true, &all).address, "127.0.0.1:1");
    }

    #[test]
    fn get_or_add_reuses_known_node() {
        let (nodes, options) = nodes();
        assert!(Arc::ptr_eq(&nodes.get_or_add("127.0.0.1:2", &options).unwrap(), &nodes.all()[1]));
        assert_eq!(nodes.get_or_add("127.0.0.1:4", &options).unwrap().address, "127.0.0.1:4");
        assert_eq!(nodes.addresses().len(), 4);
        assert!(nodes.get_or_add("10.0.0.1:7600", &options).is_err());
    }

    /// If the configured node is gone, the program uses the members' addresses the next time it starts.
    #[test]
    fn next_endpoints_fall_back_to_members() {
        let (nodes, options) = nodes();
        assert_eq!(nodes.next_endpoints(), [""; 0], "no node has responded yet");
        nodes.set_members(["127.0.0.1:3", "127.0.0.1:4", "10.0.0.1:7600"].into_iter(), &options);
        assert_eq!(nodes.next_endpoints(), ["127.0.0.1:3", "127.0.0.1:4"]);
    }

    #[tokio::test]
    async fn next_endpoints_start_with_connected_node() {
        let (nodes, options) = nodes();
        let all = nodes.all();
        all[1].pretend_to_connect();
        nodes.record_response_from("127.0.0.1:2");
        assert_eq!(nodes.next_endpoints(), ["127.0.0.1:2"]);
        nodes.set_members(["127.0.0.1:1", "127.0.0.1:2"].into_iter(), &options);
        assert_eq!(nodes.next_endpoints()[0], "127.0.0.1:2");
        all[0].pretend_to_connect();
        assert_eq!(nodes.next_endpoints()[0], "127.0.0.1:1", "the configured node comes first once connected");
    }

    #[test]
    fn ignores_remote_addresses_without_tls() {
        let (nodes, options) = nodes();
        nodes.learn("10.0.0.1:7600", &options);
        nodes.set_leader("10.0.0.1:7600", &options);
        assert_eq!(nodes.addresses().len(), 3);
        assert_eq!(nodes.leader(), None);
    }

    #[test]
    fn learns_remote_addresses_with_tls() {
        let options = ClientOptions::new([format!("10.0.0.1:1#sha256:{}", "0".repeat(64))]);
        let nodes = Nodes::new(&options).unwrap();
        nodes.learn("10.0.0.2:1", &options);
        assert_eq!(nodes.addresses(), ["10.0.0.1:1", "10.0.0.2:1"]);
        nodes.replace_with(Nodes::new(&ClientOptions::new(["127.0.0.1:1"])).unwrap());
        nodes.learn("10.0.0.2:1", &options);
        assert_eq!(nodes.addresses(), ["127.0.0.1:1"]);
    }

    #[test]
    fn follows_recovered_node_only_without_leader() {
        let options = ClientOptions::new(["127.0.0.1:1"]);
        let nodes = Nodes::new(&options).unwrap();
        assert!(nodes.accept_epoch(1));

        nodes.set_leader("127.0.0.1:1", &options);
        assert!(!nodes.accept_epoch(7));

        nodes.turn_away_from("127.0.0.1:1");
        assert!(nodes.accept_epoch(7));
    }
}
