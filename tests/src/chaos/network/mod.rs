//! The network between the nodes, with injectable partitions, packet loss and delays.
//!
//! Node I reaches node J through a proxy that listens on an address reserved for the pair (I, J). J sees the connection
//! as coming from the address of the pair (J, I).
//!
//! With namespaces, partitions are nftables rules (see `kernel.rs`). To cut node I off from node J, the rules drop I's
//! packets to the address of the pair (I, J). The rules also drop I's packets to J's own address, because forwarded
//! client calls go there. Neither side gets an error, and a partition can be one-way.
//!
//! Without namespaces, the proxies hold back their traffic instead. This partitions the replicas, but doesn't affect
//! forwarded client calls.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

pub mod kernel;
pub mod proxy;

use kernel::Kernel;
use proxy::{DelayRange, Proxies};

/// The blocked directions. If the set contains `(I, J)`, nothing that node I sends reaches node J.
pub type Cuts = BTreeSet<(u32, u32)>;

/// The port on which nodes listen for clients.
pub const CLIENT_PORT: u16 = 7600;
/// The port on which nodes and proxies listen for peers.
pub const PEER_PORT: u16 = 7601;

/// Maps nodes to their addresses. A node is identified in three ways:
///
/// * Its *slot* stands for a machine, with its own namespace, disk and proxies. Slot S has the host `127.X.Y.S`. There
///   is one more slot than there are nodes, so that a new node can join.
/// * Its *member id* is the number that the cluster knows it by. Nodes are replaced oldest first, so the ids in use are
///   always consecutive.
/// * Its *node number* goes from 1 to `nodes`, and is used by the rest of the chaos test. Node I is always the member with
///   the I-th lowest id in use.
#[derive(Clone, Debug)]
pub struct Addresses {
    /// The first three octets of every address, `127.X.Y`.
    pub net: String,
    /// The number of nodes.
    pub nodes: u32,
    /// The number of members replaced since the cluster was created.
    replaced: Arc<AtomicU32>,
}

impl Addresses {
    /// Creates the addresses of a new cluster.
    pub fn new(net: impl Into<String>, nodes: u32) -> Self {
        Self { net: net.into(), nodes, replaced: Arc::default() }
    }

    /// Returns the number of slots. Slots are numbered from 1.
    pub fn slot_count(&self) -> u32 {
        self.nodes + 1
    }

    /// Returns a node's current member id. For `nodes + 1`, returns the id of the next member to join.
    pub fn member_id(&self, node: u32) -> u32 {
        self.replaced.load(Ordering::Relaxed) + node
    }

    /// Returns the slot of a past, current or future member.
    pub fn slot_of_member(&self, member_id: u32) -> u32 {
        (member_id - 1) % self.slot_count() + 1
    }

    /// Returns a node's current slot.
    pub fn slot(&self, node: u32) -> u32 {
        self.slot_of_member(self.member_id(node))
    }

    /// Records that the oldest member was replaced. Each node number then refers to the member with the next higher id.
    pub fn record_replacement(&self) {
        self.replaced.fetch_add(1, Ordering::Relaxed);
    }

    /// Returns a slot's IP address.
    pub fn host(&self, slot: u32) -> String {
        format!("{}.{slot}", self.net)
    }

    /// Returns the address on which a slot listens for clients.
    pub fn client(&self, slot: u32) -> String {
        format!("{}:{CLIENT_PORT}", self.host(slot))
    }

    /// Returns the address on which a slot listens for peers.
    pub fn peer(&self, slot: u32) -> String {
        format!("{}:{PEER_PORT}", self.host(slot))
    }

    /// Returns the IP address that slot `from` uses for slot `to`.
    pub fn pair_host(&self, from: u32, to: u32) -> String {
        format!("{}.{}", self.net, 100 + 10 * from + to)
    }

    /// Returns the address of the proxy through which slot `from` connects to slot `to`.
    pub fn pair(&self, from: u32, to: u32) -> String {
        format!("{}:{PEER_PORT}", self.pair_host(from, to))
    }

    /// Returns all ordered pairs of distinct slots.
    pub fn pairs(&self) -> Vec<(u32, u32)> {
        let slots = self.slot_count();
        (1..=slots).flat_map(|from| (1..=slots).filter(move |to| *to != from).map(move |to| (from, to))).collect()
    }
}

/// Controls the network faults of a run.
#[derive(Debug)]
pub struct Network {
    addresses: Addresses,
    kernel: Option<Kernel>,
    proxies: Proxies,
    cuts: Cuts,
    loss: Vec<(u32, u64)>,
}

impl Network {
    /// Starts a network without faults. If `kernel` is given, the network uses it for partitions and packet loss.
    pub async fn open(addresses: &Addresses, kernel: Option<Kernel>) -> io::Result<Self> {
        let proxies = Proxies::open(addresses).await?;
        Ok(Self { addresses: addresses.clone(), kernel, proxies, cuts: Cuts::new(), loss: Vec::new() })
    }

    /// Describes how partitions are implemented in this run.
    pub fn partition_method(&self) -> &'static str {
        if self.kernel.is_some() { "packets are dropped" } else { "proxies hold back" }
    }

    /// Blocks exactly the directions in `cuts`, replacing any earlier partition.
    pub fn cut(&mut self, cuts: Cuts) -> Result<(), String> {
        let slot = |node| self.addresses.slot(node);
        self.cuts = cuts.into_iter().map(|(from, to)| (slot(from), slot(to))).collect();
        if let Some(kernel) = &self.kernel {
            return kernel.apply_rules(&self.cuts, &self.loss);
        }
        self.proxies.cut(&self.cuts);
        Ok(())
    }

    /// Sets the percentage of outgoing peer packets that each listed node loses. An empty list disables packet loss.
    pub fn set_loss(&mut self, loss: Vec<(u32, u64)>) -> Result<(), String> {
        self.loss = loss.into_iter().map(|(node, percent)| (self.addresses.slot(node), percent)).collect();
        match &self.kernel {
            Some(kernel) => kernel.apply_rules(&self.cuts, &self.loss),
            None if self.loss.is_empty() => Ok(()),
            None => Err("packets are lost only in network namespaces with nft".into()),
        }
    }

    /// Delays traffic to and from `node`, or between all nodes if `node` is `None`.
    pub fn delay(&self, node: Option<u32>, min: Duration, max: Duration) {
        let slot = node.map(|node| self.addresses.slot(node));
        self.proxies.set_delays(|from, to| {
            let affected = slot.is_none_or(|slot| slot == from || slot == to);
            if affected { DelayRange { min, max } } else { DelayRange::default() }
        });
    }

    /// Drops the large packets that `node` sends to its peers. If `both_ways` is true, also drops those sent to it.
    pub fn drop_large(&self, node: u32, both_ways: bool) {
        let slot = self.addresses.slot(node);
        self.proxies.drop_large(|from, to| from == slot || (both_ways && to == slot));
    }

    /// Drops only the large packets that are sent to `node`.
    pub fn drop_large_to(&self, node: u32) {
        let slot = self.addresses.slot(node);
        self.proxies.drop_large(|_, to| to == slot);
    }

    /// Lets packets of all sizes through.
    pub fn pass_large(&self) {
        self.proxies.drop_large(|_, _| false);
    }

    /// Removes all delays.
    pub fn clear_delay(&self) {
        self.proxies.set_delays(|_, _| DelayRange::default());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pair_addresses_are_unique() {
        let addresses = Addresses::new("127.77.0", 5);
        let pairs = addresses.pairs();
        assert_eq!(pairs.len(), 30);
        let hosts: BTreeSet<String> = pairs.iter().map(|(from, to)| addresses.pair_host(*from, *to)).collect();
        assert_eq!(hosts.len(), 30);
        assert!((1..=6).all(|node| !hosts.contains(&addresses.host(node))));
        assert_eq!(addresses.pair(1, 2), "127.77.0.112:7601");
    }

    #[test]
    fn next_member_reuses_freed_slot() {
        let addresses = Addresses::new("127.77.0", 3);
        let slots = |addresses: &Addresses| (1..=4).map(|node| addresses.slot(node)).collect::<Vec<_>>();
        assert_eq!(slots(&addresses), [1, 2, 3, 4]);
        addresses.clone().record_replacement();
        assert_eq!((slots(&addresses), addresses.member_id(1)), (vec![2, 3, 4, 1], 2));
        (0..3).for_each(|_| addresses.record_replacement());
        assert_eq!((slots(&addresses), addresses.member_id(4)), (vec![1, 2, 3, 4], 8));
    }
}
