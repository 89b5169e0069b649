//! Decides whether this node may timestamp (stamp) commands, by comparing its clock with the median of the voters'
//! clocks.
//!
//! A node has two clocks. The *stamping clock* advances with the machine's monotonic clock and never jumps by itself.
//! The *system clock* can be set by an operator or NTP at any time, by any amount. A jump of the system clock is
//! therefore noticed before it affects any timestamp. The peers' clocks then decide which of the node's two clocks is
//! right:
//!
//! | system clock | stamping clock | result |
//! |---|---|---|
//! | near the median | near the median | the node may lead, and its stamping clock drifts towards its system clock |
//! | near | far | the system clock was corrected, so the stamping clock jumps to it |
//! | far | either | the node neither leads nor stamps |
//!
//! The median of two clocks that disagree is meaningless. The stamping clock wins such a tie, because it was right
//! before. However, a node that has just started has never checked its stamping clock. So with three or more voters, a
//! majority must also agree with the stamping clock. If the node is about to adopt the system clock's time, the
//! majority must agree with the system clock instead. With two voters, there is no way to tell which clock is wrong.
//!
//! Non-voters never prevent stamping. Machines that have just joined often have unchecked clocks, and a few wrong
//! clocks would otherwise stop the working nodes. A non-voter's clock only counts when there are fewer than three
//! voters, and only while the non-voter is connected. In that case this node consults the non-voter's clock before
//! adopting a jump of its own system clock. This caution is needed because cluster time can never run backwards.
//!
//! # Confirmed time
//!
//! Clocks can agree and still be wrong, for example if the same host started all machines or if no time server sets
//! them. So time is only *confirmed* if there is evidence for it ([`Trust`]). One of these must hold:
//!
//! * A majority of the voters' clocks have run without a jump since time was last confirmed.
//! * A trusted clock agrees, no trusted clock disagrees, and this node is not waiting for any voter's clock.
//!
//! Until time is confirmed, the driver accepts commands, but those commands don't advance cluster time. It is therefore
//! safe for a node to lead even when no majority of the clocks agree with each other.

use std::collections::BTreeMap;

use crate::NodeId;

/// Differences up to this size are measurement noise, because two clocks can't be read at the same instant.
const NOISE_MS: u64 = 10;
/// How long to wait for a silent voter's clock reading before deciding without it.
const VOTER_TIMEOUT_MS: u64 = 30_000;
/// A reading that arrives within this time after the stamping clock jumps may have been taken before the jump.
const STALE_READING_MS: u64 = 3_000;

/// The evidence that a clock is right.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Trust {
    /// No evidence. The clock may have been wrong since its machine started.
    #[default]
    Unknown,
    /// The operating system reports that a time server sets the clock.
    Synchronised,
    /// The clock has run without a jump since cluster time was last confirmed.
    Continuous,
}

/// A voter's clock, as last measured.
#[derive(Clone, Copy, Debug, Default)]
struct Reading {
    /// The offset from this node's stamping clock.
    ahead_ms: i64,
    trust: Trust,
    /// When the reading was taken, on the replica's monotonic clock.
    at: u64,
}

/// The result of comparing this node's clocks with the voters' clocks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[allow(clippy::struct_excessive_bools, reason = "each flag is reported separately")]
pub struct ClockVerdict {
    /// The median clock of the voters minus this node's system clock, in milliseconds.
    pub offset_ms: i64,
    /// True if the clocks of a majority of voters have been measured.
    pub compared: bool,
    /// True if a majority of the voters' clocks agree with this node's clock.
    pub agreed: bool,
    /// True if this node may lead. It may lead if a majority of the clocks agree with its own, or if the clocks differ
    /// so much that no majority agrees on any time.
    pub good: bool,
    /// True if the stamping clock's time is confirmed, so it may advance cluster time.
    pub confirmed: bool,
}

/// A correction of the stamping clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Correction {
    /// Leave the stamping clock unchanged.
    None,
    /// Move the stamping clock a few milliseconds towards the system clock.
    Drift(i64),
    /// Move the stamping clock by this many milliseconds to match the system clock, because the cluster agrees with the
    /// system clock.
    Adopt(i64),
}

/// Tracks the last measured offsets of other clocks from this node's stamping clock.
///
/// Readings of disconnected voters are kept. Otherwise a leader's crash could leave only two clocks, which is too few
/// to tell which is wrong.
#[derive(Debug)]
pub(crate) struct Clock {
    peers: BTreeMap<NodeId, Reading>,
    system: i64,
    trust: Trust,
    limit: u64,
    /// When tracking started. Like `now`, this is on the replica's monotonic clock.
    started_at: u64,
    now: u64,
    /// Readings taken before this time are not trusted, because the stamping clock had just jumped.
    trusted_from: u64,
}

impl Clock {
    /// Creates a tracker. Two clocks agree if they differ by at most `limit` milliseconds.
    pub(crate) fn new(limit: u64, now: u64) -> Self {
        let (peers, trust) = (BTreeMap::new(), Trust::Unknown);
        Self { peers, system: 0, trust, limit, started_at: now, now, trusted_from: 0 }
    }

    pub(crate) fn set_now(&mut self, now: u64) {
        self.now = now;
    }

    /// Records how far a peer's clock is ahead of this node's stamping clock.
    pub(crate) fn record_peer(&mut self, peer: NodeId, ahead_ms: i64, trust: Trust) {
        self.peers.insert(peer, Reading { ahead_ms, trust, at: self.now });
    }

    /// Records how far this node's system clock can be trusted.
    pub(crate) fn set_trust(&mut self, trust: Trust) {
        self.trust = trust;
    }

    /// Drops the reading of a disconnected non-voter, which may never come back.
    pub(crate) fn forget(&mut self, peer: NodeId) {
        self.peers.remove(&peer);
    }

    /// Records how far the system clock is ahead of the stamping clock. Ignores changes that may be measurement noise.
    pub(crate) fn set_system_offset(&mut self, ahead_ms: i64) {
        if ahead_ms.abs_diff(self.system) > NOISE_MS {
            self.system = ahead_ms;
        }
    }

    /// Adjusts all offsets after the stamping clock was moved by `by_ms`.
    pub(crate) fn record_move(&mut self, by_ms: i64) {
        if !self.near(by_ms) {
            self.trusted_from = self.now.saturating_add(STALE_READING_MS);
        }
        let peers = self.peers.values_mut().map(|peer| &mut peer.ahead_ms);
        for ahead in peers.chain([&mut self.system]) {
            *ahead = ahead.saturating_sub(by_ms);
        }
    }

    /// Decides how to correct the stamping clock. A gradual correction (a drift) moves the clock by at most
    /// `max_drift_ms`.
    pub(crate) fn correction(&self, me: NodeId, voters: &[NodeId], max_drift_ms: i64) -> Correction {
        let median = self.median(if voters.len() < 3 { &[] } else { voters });
        if self.system.unsigned_abs() <= NOISE_MS
            || !self.has_majority_readings(me, voters)
            || !self.near(median.saturating_sub(self.system))
        {
            Correction::None
        } else if self.near(median) {
            Correction::Drift(self.system.clamp(-max_drift_ms, max_drift_ms))
        } else if self.majority_agrees(me, voters, self.system) {
            Correction::Adopt(self.system)
        } else {
            Correction::None
        }
    }

    /// Checks this node's clocks against the voters' clocks, to decide whether it may lead and stamp commands.
    pub(crate) fn verdict(&self, me: NodeId, voters: &[NodeId]) -> ClockVerdict {
        let median = self.median(voters);
        let offset_ms = median.saturating_sub(self.system);
        let compared = self.has_majority_readings(me, voters);
        let agreed = compared && self.near(offset_ms) && self.near(median) && self.majority_agrees(me, voters, 0);
        let good = agreed || (compared && self.is_split(me, voters));
        ClockVerdict { offset_ms, compared, agreed, good, confirmed: agreed && self.confirmed(me, voters) }
    }

    /// Returns true if there is enough evidence that the stamping clock is right. See "Confirmed time" in the module
    /// docs.
    fn confirmed(&self, me: NodeId, voters: &[NodeId]) -> bool {
        let (mut continuous, mut vouched, mut disputed, mut awaited) = (0, false, false, false);
        for voter in voters {
            match self.reading(me, *voter) {
                None => awaited |= !self.timed_out(self.started_at),
                Some(clock) if self.near(clock.ahead_ms) => {
                    let trust = if clock.at < self.trusted_from { Trust::Unknown } else { clock.trust };
                    continuous += usize::from(trust == Trust::Continuous);
                    vouched |= trust > Trust::Unknown;
                }
                Some(clock) => disputed |= clock.trust > Trust::Unknown && !self.timed_out(clock.at),
            }
        }
        continuous > voters.len() / 2 || (vouched && !disputed && !awaited)
    }

    /// Returns true if no majority of the voters' clocks agree with each other, and this node has stopped waiting for
    /// missing readings.
    fn is_split(&self, me: NodeId, voters: &[NodeId]) -> bool {
        let clocks: Vec<i64> =
            voters.iter().filter_map(|voter| self.reading(me, *voter)).map(|clock| clock.ahead_ms).collect();
        let agree = |one: &i64| clocks.iter().filter(|other| self.near(one.saturating_sub(**other))).count();
        let awaited = clocks.len() < voters.len() && !self.timed_out(self.started_at);
        !awaited && !clocks.iter().any(|clock| agree(clock) > voters.len() / 2)
    }

    /// Returns a voter's last clock reading, if any. If the voter is this node, returns the reading of the system
    /// clock.
    fn reading(&self, me: NodeId, voter: NodeId) -> Option<Reading> {
        let own = || Reading { ahead_ms: self.system, trust: self.trust, at: self.now };
        if voter == me { Some(own()) } else { self.peers.get(&voter).copied() }
    }

    /// Returns true if the timeout for a silent voter has passed since `at`.
    fn timed_out(&self, at: u64) -> bool {
        self.now.saturating_sub(at) >= VOTER_TIMEOUT_MS
    }

    /// Returns how far a peer's clock is ahead of the median, if the offset is too large for the peer to lead.
    /// Otherwise returns `None`.
    pub(crate) fn excessive_offset(&self, me: NodeId, peer: NodeId, voters: &[NodeId]) -> Option<i64> {
        let ahead_ms = self.peers.get(&peer)?.ahead_ms.saturating_sub(self.median(voters));
        (!self.near(ahead_ms) && !self.is_split(me, voters)).then_some(ahead_ms)
    }

    /// Returns the median offset among a set of clocks: this node's system clock and the clocks of `nodes`. An empty
    /// `nodes` means all peers.
    ///
    /// An even number of clocks has two middle values. This function picks the one closer to the stamping clock,
    /// because that clock was right when it was last checked.
    fn median(&self, nodes: &[NodeId]) -> i64 {
        let counts = |peer: &NodeId| nodes.is_empty() || nodes.contains(peer);
        let peers = self.peers.iter().filter(|(peer, _)| counts(peer)).map(|(_, clock)| clock.ahead_ms);
        let mut clocks: Vec<i64> = peers.chain([self.system]).collect();
        clocks.sort_unstable();
        let (lower, upper) = (clocks[(clocks.len() - 1) / 2], clocks[clocks.len() / 2]);
        if lower.unsigned_abs() < upper.unsigned_abs() { lower } else { upper }
    }

    /// Returns true if the clocks of a majority of voters are known. Comparing with a minority can't show that a clock
    /// is right.
    fn has_majority_readings(&self, me: NodeId, voters: &[NodeId]) -> bool {
        let known = voters.iter().filter(|voter| **voter == me || self.peers.contains_key(voter)).count();
        voters.is_empty() || known > voters.len() / 2
    }

    /// Returns true if a majority of voters agree with the time given by the stamping clock plus `ahead_ms`. Always
    /// true with fewer than three voters.
    fn majority_agrees(&self, me: NodeId, voters: &[NodeId], ahead_ms: i64) -> bool {
        let near = |peer: &Reading| self.near(peer.ahead_ms.saturating_sub(ahead_ms));
        let agrees = |voter: &NodeId| *voter == me || self.peers.get(voter).is_some_and(near);
        voters.len() < 3 || voters.iter().filter(|voter| agrees(voter)).count() > voters.len() / 2
    }

    fn near(&self, offset_ms: i64) -> bool {
        offset_ms.unsigned_abs() <= self.limit
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: i64 = 3_600_000;

    fn clock(peers: &[i64]) -> Clock {
        let peers: Vec<_> = peers.iter().map(|ahead| (*ahead, Trust::Continuous)).collect();
        clock_with_trust(Trust::Continuous, &peers)
    }

    fn clock_with_trust(own: Trust, peers: &[(i64, Trust)]) -> Clock {
        let mut clock = Clock::new(1_000, 0);
        clock.set_trust(own);
        for (peer, (ahead, trust)) in (2..).zip(peers) {
            clock.record_peer(peer, *ahead, *trust);
        }
        clock
    }

    /// Returns node 1's offset from the median and whether it may lead, with all nodes as voters.
    fn check(clock: &Clock) -> (i64, bool) {
        let voters: Vec<NodeId> = (1..).take(clock.peers.len() + 1).collect();
        let verdict = clock.verdict(1, &voters);
        assert!(verdict.compared);
        (verdict.offset_ms, verdict.good)
    }

    #[test]
    fn node_far_from_median_cannot_lead() {
        assert_eq!(check(&clock(&[])), (0, true));
        assert_eq!(check(&clock(&[-HOUR, -HOUR - 10])), (-HOUR, false));
        assert_eq!(check(&clock(&[1_001, 1_500])), (1_001, false));
    }

    #[test]
    fn tolerates_one_wrong_peer_clock() {
        assert_eq!(check(&clock(&[HOUR, 5])), (5, true));
        assert_eq!(check(&clock(&[HOUR])), (0, true));
        assert_eq!(check(&clock(&[-HOUR, 0, 4, 9])), (0, true));
    }

    #[test]
    fn uses_latest_peer_reading() {
        let mut clock = clock(&[9_000, 9_000]);
        assert!(!check(&clock).1);
        clock.record_peer(2, 5, Trust::Continuous);
        assert!(check(&clock).1);
    }

    #[test]
    fn leading_requires_readings_from_majority() {
        let one_of_five = clock(&[0]).verdict(1, &[1, 2, 3, 4, 5]);
        assert!(!one_of_five.compared && !one_of_five.good);
        assert!(clock(&[0]).verdict(1, &[1, 2, 3]).good);
        assert!(!clock(&[0]).verdict(1, &[1, 5, 6]).good, "node 2 has no vote");
    }

    #[test]
    fn cannot_lead_if_only_known_peer_disagrees() {
        let two_of_three = clock(&[-HOUR]).verdict(1, &[1, 2, 3]);
        assert!(two_of_three.compared && !two_of_three.good, "one of the two clocks is wrong, and it may be this one");
        assert!(clock(&[-HOUR, 0]).verdict(1, &[1, 2, 3]).good, "the third has decided");
        let two_and_two = clock(&[-HOUR, 0, -HOUR]).verdict(1, &[1, 2, 3, 4]);
        assert!(two_and_two.good && !two_and_two.confirmed, "nobody can say which are wrong");
    }

    #[test]
    fn wrong_non_voter_clocks_are_ignored() {
        let newcomers = clock(&[3, -2, HOUR, HOUR, HOUR, HOUR]);
        let good = ClockVerdict { offset_ms: 0, compared: true, agreed: true, good: true, confirmed: true };
        assert_eq!(newcomers.verdict(1, &[1, 2, 3]), good);
        assert!(clock(&[HOUR, HOUR]).verdict(1, &[1]).good, "a cluster of one grows");
        assert!(!newcomers.verdict(1, &[1, 2, 4, 5, 6]).good, "they have votes now");
    }

    #[test]
    fn sole_voter_consults_non_voters_before_adopting_jump() {
        let mut clock = clock(&[0]);
        clock.set_system_offset(HOUR);
        assert!(!clock.verdict(1, &[1]).good);
        assert_eq!(clock.correction(1, &[1], 1), Correction::None);
        clock.record_peer(2, HOUR, Trust::Continuous);
        assert_eq!(clock.correction(1, &[1], 1), Correction::Adopt(HOUR));
    }

    #[test]
    fn clock_jump_is_not_adopted_if_peers_disagree() {
        let mut clock = clock(&[3, -2]);
        clock.set_system_offset(HOUR);
        assert_eq!(check(&clock), (3 - HOUR, false));
        assert_eq!(clock.correction(1, &[1, 2, 3], 1), Correction::None);
        clock.set_system_offset(0);
        assert!(check(&clock).1, "set back, it is as good as before");
    }

    #[test]
    fn adopts_clock_jump_when_peers_agree() {
        let mut clock = clock(&[-HOUR, -HOUR + 20]);
        assert!(!check(&clock).1, "it was an hour ahead");
        clock.set_system_offset(-HOUR);
        assert_eq!(clock.correction(1, &[1, 2, 3], 1), Correction::Adopt(-HOUR));
        clock.record_move(-HOUR);
        assert_eq!(check(&clock), (0, true));
    }

    /// All machines were suspended together, so the readings from before the suspend are stale.
    #[test]
    fn adopts_time_after_cluster_wide_suspend() {
        let mut clock = clock(&[0, 0]);
        clock.set_system_offset(8 * HOUR);
        assert!(!check(&clock).1, "the peers' clocks are as they were before the sleep");
        clock.record_peer(2, 8 * HOUR, Trust::Synchronised);
        assert_eq!(clock.correction(1, &[1, 2, 3], 1), Correction::Adopt(8 * HOUR));
    }

    #[test]
    fn stamping_clock_wins_tie_between_two_voters() {
        let mut clock = clock(&[0]);
        clock.set_system_offset(HOUR);
        let verdict = clock.verdict(1, &[1, 2]);
        assert_eq!((verdict.offset_ms, verdict.confirmed), (-HOUR, false));
        assert_eq!(clock.correction(1, &[1, 2], 1), Correction::None);
    }

    #[test]
    fn detects_peer_with_wrong_clock() {
        let clock = clock(&[HOUR, 5]);
        assert_eq!(
            (clock.excessive_offset(1, 2, &[1, 2, 3]), clock.excessive_offset(1, 3, &[1, 2, 3])),
            (Some(HOUR - 5), None)
        );
        assert_eq!(clock.excessive_offset(1, 9, &[1, 2, 3]), None, "nothing is known of it");
    }

    #[test]
    fn median_without_majority_is_not_adopted() {
        let mut clock = clock(&[0, -400 * 24 * HOUR]);
        clock.set_system_offset(-HOUR);
        assert_eq!(
            clock.correction(1, &[1, 2, 3, 4, 5], 1),
            Correction::None,
            "it is the median, and nobody agrees with it"
        );
    }

    #[test]
    fn small_offset_is_corrected_gradually() {
        let mut clock = clock(&[40, 40]);
        clock.set_system_offset(-50);
        assert_eq!(clock.correction(1, &[1, 2, 3], 20), Correction::Drift(-20));
        clock.record_move(-20);
        assert_eq!(clock.correction(1, &[1, 2, 3], 20), Correction::Drift(-20));
        clock.record_move(-20);
        assert_eq!(clock.correction(1, &[1, 2, 3], 20), Correction::None);
    }

    #[test]
    fn ignores_measurement_noise() {
        let mut clock = clock(&[3, 4]);
        for ahead_ms in [1, -1, 10, 0] {
            clock.set_system_offset(ahead_ms);
            assert_eq!(check(&clock), (3, true));
        }
    }

    #[test]
    fn single_node_adopts_system_clock() {
        let mut clock = clock(&[]);
        clock.set_system_offset(HOUR);
        assert_eq!(clock.correction(1, &[1], 1), Correction::Adopt(HOUR));
    }

    #[test]
    fn time_is_unconfirmed_if_trusted_clock_disagrees() {
        use Trust::{Continuous, Synchronised, Unknown};
        let voters = [1, 2, 3];
        for (own, other) in [(Unknown, Unknown), (Synchronised, Synchronised), (Unknown, Synchronised)] {
            let verdict = clock_with_trust(own, &[(0, other), (-2 * HOUR, Continuous)]).verdict(1, &voters);
            assert!(verdict.good && !verdict.confirmed, "{own:?} {other:?}: work is accepted, and time does not pass");
        }
        let right = clock_with_trust(Continuous, &[(2 * HOUR, Synchronised), (0, Continuous)]);
        assert!(right.verdict(1, &voters).confirmed, "one wrong clock stops nothing");
    }

    /// After a long shutdown, no clock counts as `Continuous`. Without a time server, the cluster must wait for an
    /// operator.
    #[test]
    fn confirmation_after_downtime_needs_synchronised_clock() {
        use Trust::{Synchronised, Unknown};
        let confirmed = |own, peers: &[(i64, Trust)]| clock_with_trust(own, peers).verdict(1, &[1, 2, 3]).confirmed;
        assert!(confirmed(Synchronised, &[(0, Synchronised), (5, Synchronised)]));
        assert!(confirmed(Unknown, &[(0, Unknown), (5, Synchronised)]), "one is enough where all agree");
        assert!(!confirmed(Unknown, &[(0, Unknown), (5, Unknown)]));
        assert!(!confirmed(Synchronised, &[(0, Synchronised), (HOUR, Synchronised)]), "they disagree");
        assert!(confirmed(Synchronised, &[(0, Synchronised), (HOUR, Unknown)]), "nothing vouches for the third");
    }

    #[test]
    fn waits_for_silent_voter_until_timeout() {
        let mut clock = clock_with_trust(Trust::Synchronised, &[(0, Trust::Synchronised)]);
        assert!(!clock.verdict(1, &[1, 2, 3]).confirmed);
        clock.set_now(VOTER_TIMEOUT_MS);
        assert!(clock.verdict(1, &[1, 2, 3]).confirmed);
        clock.record_peer(3, HOUR, Trust::Synchronised);
        assert!(!clock.verdict(1, &[1, 2, 3]).confirmed);
        clock.set_now(2 * VOTER_TIMEOUT_MS);
        assert!(clock.verdict(1, &[1, 2, 3]).confirmed, "it is gone, and with it what it said");
    }

    #[test]
    fn reading_from_before_jump_is_untrusted() {
        let mut clock = clock_with_trust(Trust::Unknown, &[(HOUR, Trust::Unknown), (0, Trust::Continuous)]);
        clock.set_system_offset(HOUR);
        clock.record_move(HOUR);
        let confirmed = |clock: &Clock| clock.verdict(1, &[1, 2, 3]).confirmed;
        clock.record_peer(3, 0, Trust::Continuous);
        assert!(!confirmed(&clock), "it was measured against the clock as it was");
        clock.set_now(STALE_READING_MS);
        assert!(!confirmed(&clock), "it is no better for its age");
        clock.record_peer(3, 0, Trust::Continuous);
        assert!(confirmed(&clock), "now the third agrees");
    }

    #[test]
    fn leads_with_unconfirmed_time_if_all_clocks_differ() {
        let mut clock = clock(&[5_000, -5_000]);
        let verdict = clock.verdict(1, &[1, 2, 3]);
        assert!(verdict.good && !verdict.confirmed);
        clock.record_peer(3, 5_000, Trust::Unknown);
        assert!(!clock.verdict(1, &[1, 2, 3]).good, "two agree, and this one does not");
        let mut two_of_three = clock_with_trust(Trust::Continuous, &[(5_000, Trust::Continuous)]);
        assert!(!two_of_three.verdict(1, &[1, 2, 3]).good, "the third may decide");
        two_of_three.set_now(VOTER_TIMEOUT_MS);
        assert!(two_of_three.verdict(1, &[1, 2, 3]).good);
    }

    #[test]
    fn extreme_offsets_do_not_overflow() {
        let mut clock = clock(&[i64::MIN, i64::MAX]);
        clock.set_system_offset(i64::MIN);
        clock.record_move(i64::MAX);
        assert!(!check(&clock).1);
    }
}
