//! Tracks a listener's connections, and decides which one to evict when there are too many.
//!
//! A connection is *idle* while it has no open call. When the listener is full, a new connection evicts an idle one.
//! [`Usefulness`] decides which. Ties are broken by picking the address with the most connections, then the connection
//! that has been idle longest. If no connection is idle, the new one is refused.
//!
//! A listener can also limit *newcomers*, which are connections that have not made a call yet. A peer's call only
//! counts once the peer has authenticated, so this limit keeps unauthenticated clients from taking every slot.
//!
//! Invariants:
//! * A connection with an open call is never evicted. However, the connection is closed if the client stops reading a
//!   response, because the unread response would otherwise stay in memory forever.
//! * A new connection has a short grace period to start its first call.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};
use std::net::{IpAddr, Ipv6Addr};
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tokio::sync::oneshot;

/// How long a new connection is protected from eviction.
const GRACE_PERIOD: Duration = Duration::from_millis(100);
/// How long a handshake and the first call may take on a busy node.
const OPENING_TIME: Duration = Duration::from_secs(5);
/// A connection counts as spare after this long without a call. Autosaves come more often.
const SPARE_AFTER: Duration = Duration::from_secs(10);
/// Connections that are idle for this long are closed, even if the listener is not full. Clients reconnect
/// automatically.
const IDLE_TIMEOUT: Duration = Duration::from_mins(5);

/// How long a response frame may stay unread. Its connection is closed after at least this long, and at most twice this
/// long. The timeout is long because several chunks of a file are queued at once, and reading them takes over a minute
/// at 64 kbit/s.
const UNREAD_TIMEOUT: Duration = Duration::from_mins(5);
/// Unread frames are counted in this many buckets, according to the period in which they were sent. There is one bucket
/// each for the current period, the previous period, overdue frames and the next period. The next period needs its own
/// bucket because that period may start during a check for overdue frames.
const BUCKETS: usize = 4;

/// The maximum number of connections that a listener accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConnectionCapacity {
    /// The maximum number of open connections.
    pub total: usize,
    /// The maximum number of connections from one address. An IPv6 /64 network counts as one address.
    pub per_address: usize,
}

/// The limit that a new connection ran into. Each variant contains the limit's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Full {
    Total(usize),
    Address(usize),
    /// The limit on connections that have not made a call yet was reached.
    Newcomers(usize),
}

/// Enforces a listener's connection limits, evicting idle connections when necessary.
pub(crate) struct ConnectionLimit {
    capacity: ConnectionCapacity,
    /// The maximum number of connections that have not made a call yet.
    max_newcomers: usize,
    started_at: Instant,
    connections: Mutex<Connections>,
}

#[derive(Default)]
struct Connections {
    next_id: u64,
    by_id: BTreeMap<u64, Connection>,
    by_network: HashMap<IpAddr, usize>,
}

struct Connection {
    network: IpAddr,
    connected_at_ms: u64,
    activity: Arc<Activity>,
    /// Signals the connection to close.
    close_tx: oneshot::Sender<()>,
}

/// How useful an idle connection is, from least to most. The least useful one is evicted first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Usefulness {
    /// It has never made a call, although it has had time to.
    Silent,
    /// Its last call was a while ago.
    Spare,
    /// It may still be in its handshake. If these went first, a crowd would evict each other, and nobody would connect.
    Opening,
    /// It has made a call recently.
    Active,
}

#[derive(Debug, Default)]
struct Activity {
    open_calls: AtomicUsize,
    has_called: AtomicBool,
    idle_since_ms: AtomicU64,
    /// The number of unread response frames in each time bucket.
    unread: [AtomicUsize; BUCKETS],
}

/// A connection's slot in the listener. Dropping it frees the slot.
pub(crate) struct Slot {
    limit: Arc<ConnectionLimit>,
    id: u64,
    activity: Arc<Activity>,
}

/// A connection that was given a slot.
pub(crate) struct Admitted {
    pub(crate) slot: Slot,
    /// Resolves when the connection must close.
    pub(crate) close_rx: oneshot::Receiver<()>,
    /// Whether another connection was evicted to free the slot.
    pub(crate) evicted_another: bool,
}

/// Tracks the open calls on one connection.
#[derive(Clone, Debug)]
pub(crate) struct CallTracker {
    started_at: Instant,
    activity: Arc<Activity>,
}

/// A call in progress. The connection is not idle until this guard is dropped.
pub(crate) struct OpenCall(CallTracker);

/// Counts a response frame as unread until dropped.
pub(crate) struct Delivery {
    activity: Arc<Activity>,
    bucket: usize,
}

impl ConnectionLimit {
    pub(crate) fn new(capacity: ConnectionCapacity, max_newcomers: usize) -> Arc<Self> {
        Arc::new(Self { capacity, max_newcomers, started_at: Instant::now(), connections: Mutex::default() })
    }

    /// Allocates a slot for a connection from `address`, evicting an idle connection if necessary.
    pub(crate) fn admit(self: &Arc<Self>, address: IpAddr) -> Result<Admitted, Full> {
        self.admit_at(address, ms(self.started_at.elapsed()))
    }

    fn admit_at(self: &Arc<Self>, address: IpAddr, now_ms: u64) -> Result<Admitted, Full> {
        let network = network(address);
        let mut connections = self.connections();
        let full = self.exceeded_limit(&connections, network);
        if let Some(full) = full {
            let id = connections.pick_victim(full, network, now_ms).ok_or(full)?;
            connections.evict(id);
        }
        let (close_tx, close_rx) = oneshot::channel();
        let activity = Arc::new(Activity::default());
        activity.idle_since_ms.store(now_ms, Ordering::Relaxed);
        let id = connections.next_id;
        connections.next_id += 1;
        connections
            .by_id
            .insert(id, Connection { network, connected_at_ms: now_ms, activity: Arc::clone(&activity), close_tx });
        *connections.by_network.entry(network).or_default() += 1;
        Ok(Admitted { slot: Slot { limit: Arc::clone(self), id, activity }, close_rx, evicted_another: full.is_some() })
    }

    /// Returns the limit that a new connection from `network` would exceed, if any.
    fn exceeded_limit(&self, connections: &Connections, network: IpAddr) -> Option<Full> {
        if connections.by_network.get(&network).is_some_and(|count| *count >= self.capacity.per_address) {
            Some(Full::Address(self.capacity.per_address))
        } else if connections.by_id.len() >= self.capacity.total {
            Some(Full::Total(self.capacity.total))
        } else if self.max_newcomers < self.capacity.total && connections.newcomers() >= self.max_newcomers {
            Some(Full::Newcomers(self.max_newcomers))
        } else {
            None
        }
    }

    /// Closes connections that have been idle for too long. Returns the number closed.
    pub(crate) fn close_idle(&self) -> usize {
        self.close_idle_at(ms(self.started_at.elapsed()))
    }

    fn close_idle_at(&self, now_ms: u64) -> usize {
        self.close(|activity| activity.idle_ms(now_ms) >= Some(ms(IDLE_TIMEOUT)))
    }

    /// Closes connections whose clients have stopped reading a response. Returns the number closed.
    pub(crate) fn close_stalled(&self) -> usize {
        self.close_stalled_at(ms(self.started_at.elapsed()))
    }

    fn close_stalled_at(&self, now_ms: u64) -> usize {
        let overdue = bucket_at(now_ms + 2 * ms(UNREAD_TIMEOUT));
        self.close(|activity| activity.unread[overdue].load(Ordering::Acquire) > 0)
    }

    fn close(&self, should_close: impl Fn(&Activity) -> bool) -> usize {
        let mut connections = self.connections();
        let expired = connections.by_id.iter().filter(|(_, connection)| should_close(&connection.activity));
        let expired: Vec<u64> = expired.map(|(id, _)| *id).collect();
        for id in &expired {
            connections.evict(*id);
        }
        expired.len()
    }

    pub(crate) fn len(&self) -> usize {
        self.connections().by_id.len()
    }

    fn connections(&self) -> MutexGuard<'_, Connections> {
        self.connections.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Connections {
    /// Picks an idle connection to evict, to make room for a new connection from `network`. Only considers connections
    /// that count toward the exceeded limit.
    fn pick_victim(&self, full: Full, network: IpAddr, now_ms: u64) -> Option<u64> {
        let candidates = self.by_id.iter().filter(|(_, connection)| match full {
            Full::Total(_) => true,
            Full::Address(_) => connection.network == network,
            Full::Newcomers(_) => connection.is_newcomer(),
        });
        let idle = candidates.filter_map(|(id, connection)| {
            let idle_ms = connection.activity.idle_ms(now_ms)?;
            if now_ms.saturating_sub(connection.connected_at_ms) < ms(GRACE_PERIOD) {
                return None;
            }
            let usefulness = connection.usefulness(idle_ms);
            let network_count = self.by_network.get(&connection.network).copied().unwrap_or_default();
            Some(((usefulness, Reverse(network_count), Reverse(idle_ms)), *id))
        });
        idle.min().map(|(_, id)| id)
    }

    fn newcomers(&self) -> usize {
        self.by_id.values().filter(|connection| connection.is_newcomer()).count()
    }

    fn evict(&mut self, id: u64) {
        if let Some(connection) = self.remove(id) {
            // Sending fails if the connection has already closed, which is fine.
            let _gone = connection.close_tx.send(());
        }
    }

    fn remove(&mut self, id: u64) -> Option<Connection> {
        let connection = self.by_id.remove(&id)?;
        if let Some(count) = self.by_network.get_mut(&connection.network) {
            *count -= 1;
            if *count == 0 {
                self.by_network.remove(&connection.network);
            }
        }
        Some(connection)
    }
}

impl Connection {
    fn is_newcomer(&self) -> bool {
        !self.activity.has_called.load(Ordering::Relaxed)
    }

    fn usefulness(&self, idle_ms: u64) -> Usefulness {
        match self.is_newcomer() {
            true if idle_ms >= ms(OPENING_TIME) => Usefulness::Silent,
            true => Usefulness::Opening,
            false if idle_ms >= ms(SPARE_AFTER) => Usefulness::Spare,
            false => Usefulness::Active,
        }
    }
}

impl Activity {
    /// Returns how long the connection has been idle, or `None` if a call is open.
    fn idle_ms(&self, now_ms: u64) -> Option<u64> {
        let idle = self.open_calls.load(Ordering::Acquire) == 0;
        idle.then(|| now_ms.saturating_sub(self.idle_since_ms.load(Ordering::Relaxed)))
    }
}

impl Slot {
    /// Returns a handle that request handlers use to track calls on this connection.
    pub(crate) fn calls(&self) -> CallTracker {
        CallTracker { started_at: self.limit.started_at, activity: Arc::clone(&self.activity) }
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        self.limit.connections().remove(self.id);
    }
}

impl CallTracker {
    /// Marks a call as open until the returned guard is dropped.
    pub(crate) fn begin(&self) -> OpenCall {
        self.activity.has_called.store(true, Ordering::Relaxed);
        self.activity.open_calls.fetch_add(1, Ordering::AcqRel);
        OpenCall(self.clone())
    }

    pub(crate) fn open_calls(&self) -> usize {
        self.activity.open_calls.load(Ordering::Acquire)
    }
}

impl OpenCall {
    /// Records that a response frame is being sent. The frame counts as unread until the returned guard is dropped.
    pub(crate) fn deliver(&self) -> Delivery {
        self.deliver_at(ms(self.0.started_at.elapsed()))
    }

    fn deliver_at(&self, now_ms: u64) -> Delivery {
        let (activity, bucket) = (Arc::clone(&self.0.activity), bucket_at(now_ms));
        activity.unread[bucket].fetch_add(1, Ordering::AcqRel);
        Delivery { activity, bucket }
    }
}

impl Drop for Delivery {
    fn drop(&mut self) {
        self.activity.unread[self.bucket].fetch_sub(1, Ordering::AcqRel);
    }
}

impl Drop for OpenCall {
    fn drop(&mut self) {
        let CallTracker { started_at, activity } = &self.0;
        activity.idle_since_ms.store(ms(started_at.elapsed()), Ordering::Relaxed);
        activity.open_calls.fetch_sub(1, Ordering::AcqRel);
    }
}

fn ms(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

/// Returns the index of the time bucket for `now_ms`. The indexes wrap around.
fn bucket_at(now_ms: u64) -> usize {
    usize::try_from(now_ms / ms(UNREAD_TIMEOUT)).unwrap_or(usize::MAX) % BUCKETS
}

/// Normalizes an address for per-address limits. An IPv6 address maps to its /64 network, since one client has the
/// whole network. An IPv4-mapped IPv6 address maps to plain IPv4.
pub(crate) fn network(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V4(address) => IpAddr::V4(address),
        IpAddr::V6(address) => IpAddr::V6(Ipv6Addr::from_bits(address.to_bits() >> 64 << 64)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LATER_MS: u64 = 10_000;

    fn address(text: &str) -> IpAddr {
        text.parse().unwrap()
    }

    fn limit(total: usize, per_address: usize) -> Arc<ConnectionLimit> {
        ConnectionLimit::new(ConnectionCapacity { total, per_address }, total)
    }

    fn was_closed(admitted: &mut Admitted) -> bool {
        admitted.close_rx.try_recv().is_ok()
    }

    /// New connections are not evicted during their grace period, so a slot only becomes free when a connection is
    /// dropped.
    #[test]
    fn dropped_slot_is_reused() {
        let limit = limit(2, 2);
        let first = limit.admit_at(address("10.0.0.1"), 0).unwrap();
        let _second = limit.admit_at(address("10.0.0.2"), 0).unwrap();
        assert_eq!(limit.admit_at(address("10.0.0.3"), 1).err(), Some(Full::Total(2)));
        drop(first);
        assert_eq!(limit.len(), 1);
        assert!(!limit.admit_at(address("10.0.0.3"), 1).unwrap().evicted_another);
    }

    #[test]
    fn evicts_unused_connections_first() {
        let limit = limit(3, 3);
        let enter = |last: u64, now_ms| limit.admit_at(address(&format!("10.0.0.{last}")), now_ms);
        let (mut calling, mut idle, mut silent) = (enter(1, 0).unwrap(), enter(2, 0).unwrap(), enter(3, 1).unwrap());
        let open = calling.slot.calls().begin();
        drop(idle.slot.calls().begin());
        let fourth = enter(4, LATER_MS).unwrap();
        assert!(fourth.evicted_another && was_closed(&mut silent) && !was_closed(&mut idle));
        let _fifth = enter(5, LATER_MS).unwrap();
        assert!(was_closed(&mut idle) && !was_closed(&mut calling));
        assert_eq!(enter(6, LATER_MS).err(), Some(Full::Total(3)), "busy and recent connections are not evicted");
        drop(open);
        let _sixth = enter(6, LATER_MS).unwrap();
        assert!(was_closed(&mut calling));
    }

    #[test]
    fn slow_handshake_outlives_spare_connection_but_not_active_one() {
        let limit = limit(3, 3);
        let enter = |now_ms| limit.admit_at(address("10.0.0.1"), now_ms).unwrap();
        let call_at = |admitted: &Admitted, now_ms| {
            drop(admitted.slot.calls().begin());
            admitted.slot.activity.idle_since_ms.store(now_ms, Ordering::Relaxed);
        };
        let (mut spare, mut active, mut opening) = (enter(0), enter(0), enter(LATER_MS - 2_000));
        call_at(&spare, 0);
        call_at(&active, LATER_MS - 3_000);

        let _fourth = enter(LATER_MS);
        assert!(was_closed(&mut spare) && !was_closed(&mut opening));

        let _fifth = enter(LATER_MS);
        assert!(was_closed(&mut opening) && !was_closed(&mut active));
    }

    #[test]
    fn evicts_from_address_with_most_connections() {
        let limit = limit(4, 3);
        let mut lonely = limit.admit_at(address("10.0.0.1"), 0).unwrap();
        let mut many: Vec<_> = (1..=3).map(|at| limit.admit_at(address("10.0.0.2"), at).unwrap()).collect();
        let _newcomer = limit.admit_at(address("10.0.0.3"), LATER_MS).unwrap();
        assert!(!was_closed(&mut lonely) && was_closed(&mut many[0]));
    }

    #[test]
    fn per_address_limit_evicts_from_same_address() {
        let limit = limit(100, 2);
        let mut other = limit.admit_at(address("10.0.0.9"), 0).unwrap();
        let mut own: Vec<_> = (0..2).map(|at| limit.admit_at(address("2001:db8::1"), at).unwrap()).collect();
        assert_eq!(limit.admit_at(address("2001:db8::2"), 2).err(), Some(Full::Address(2)), "one network");
        assert!(!limit.admit_at(address("2001:db8:0:1::2"), 2).unwrap().evicted_another, "another network");
        let _third = limit.admit_at(address("2001:db8::3"), LATER_MS).unwrap();
        assert!(was_closed(&mut own[0]) && !was_closed(&mut own[1]) && !was_closed(&mut other));
        let _second = limit.admit_at(address("::ffff:10.0.0.9"), LATER_MS).unwrap();
        assert_eq!(limit.connections().by_network[&address("10.0.0.9")], 2, "addresses are normalised before counting");
    }

    #[test]
    fn newcomer_limit_evicts_only_newcomers() {
        let limit = ConnectionLimit::new(ConnectionCapacity { total: 6, per_address: 6 }, 2);
        let enter = |now_ms| limit.admit_at(address("10.0.0.1"), now_ms);
        let mut called = enter(0).unwrap();
        drop(called.slot.calls().begin());
        let mut calling = enter(0).unwrap();
        let _open = calling.slot.calls().begin();
        let (mut first, mut second) = (enter(1).unwrap(), enter(2).unwrap());
        assert_eq!(enter(3).err(), Some(Full::Newcomers(2)), "recent connections are not evicted");
        assert!(enter(LATER_MS).unwrap().evicted_another);
        assert!(was_closed(&mut first) && !was_closed(&mut second));
        let _now_called = second.slot.calls().begin();
        assert!(!enter(LATER_MS).unwrap().evicted_another, "a connection that made a call is not a newcomer");
        assert!(!was_closed(&mut called) && !was_closed(&mut calling));
    }

    #[test]
    fn stalled_readers_are_closed_but_slow_readers_are_not() {
        let limit = limit(9, 9);
        let enter = || limit.admit_at(address("10.0.0.1"), 0).unwrap();
        let (mut slow, mut stuck) = (enter(), enter());
        let (slow_call, stuck_call) = (slow.slot.calls().begin(), stuck.slot.calls().begin());
        let begun = ms(UNREAD_TIMEOUT) - 1;
        let _never_taken = stuck_call.deliver_at(begun);
        let mut piece = slow_call.deliver_at(begun);
        for now_ms in (begun..=begun + ms(UNREAD_TIMEOUT)).step_by(60_000) {
            piece = slow_call.deliver_at(now_ms);
            assert_eq!(limit.close_stalled_at(now_ms), 0, "after {} ms", now_ms - begun);
        }
        assert_eq!(limit.close_stalled_at(begun + 2 * ms(UNREAD_TIMEOUT)), 1);
        assert!(was_closed(&mut stuck) && !was_closed(&mut slow));
        drop(piece);
    }

    /// The next period can start while the check for overdue frames is running. A frame sent then lands in the next
    /// period's bucket.
    #[test]
    fn frame_in_next_bucket_is_not_overdue() {
        let limit = limit(9, 9);
        let admitted = limit.admit_at(address("10.0.0.1"), 0).unwrap();
        let call = admitted.slot.calls().begin();
        for bucket in 1..=BUCKETS as u64 {
            let begins = bucket * ms(UNREAD_TIMEOUT);
            let _piece = call.deliver_at(begins);
            assert_eq!(limit.close_stalled_at(begins - 1), 0);
        }
    }

    #[test]
    fn connection_with_open_call_is_not_closed_as_idle() {
        let limit = limit(9, 9);
        let mut idle = limit.admit_at(address("10.0.0.1"), 0).unwrap();
        let mut watching = limit.admit_at(address("10.0.0.1"), 0).unwrap();
        let _open = watching.slot.calls().begin();
        assert_eq!(limit.close_idle_at(ms(IDLE_TIMEOUT) - 1), 0);
        assert_eq!(limit.close_idle_at(ms(IDLE_TIMEOUT)), 1);
        assert!(was_closed(&mut idle) && !was_closed(&mut watching));
        assert_eq!(limit.len(), 1);
    }
}
