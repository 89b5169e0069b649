//! Tracks when the cluster last had a working leader, so that outages can be measured.
//!
//! A new leader *opens* its term with a command that records how long the cluster had no leader. The leader accepts no
//! other command until the term is open. The outage lasts until the opening command is applied. If the leader dies
//! before then, the next leader must still report the whole outage.
//!
//! A long gap in this process's activity is called a *sleep*: the process was stopped or its machine was suspended. The
//! leader may have been suspended too, so after a sleep this process treats the term as closed. If this node leads
//! afterwards, it must first reopen that term or open a newer one.
//!
//! A leader also closes its term while it is *stalled*: its disk hangs, or its entries reach no majority. If it still
//! leads afterwards, the command that reopens the term records the stall as an outage.
//!
//! A restarted follower missed the command that opened the current term, and a quiet cluster has no other for a minute.
//! It therefore takes the open term from its stored state, provided that the state is recent.

use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::sync::watch;

use super::leader_tasks::HEARTBEAT_MS;

/// An activity gap of at least this length counts as a sleep.
const SLEEP_THRESHOLD_MS: i64 = 3_000;
/// Under a working leader, cluster time is never older than this.
const MAX_STATE_AGE_MS: i64 = HEARTBEAT_MS + SLEEP_THRESHOLD_MS;

/// Records leader activity, so that this node can report the start of an outage if it becomes leader.
pub(super) struct LeaderContact {
    /// The newest term in which this node has applied a command. Reset to 0 after a sleep, and during a stall.
    open_term: watch::Sender<u64>,
    /// When a leader with an open term was last seen, in Unix milliseconds on the clock that stamps commands. 0 if this
    /// process hasn't seen such a leader.
    seen_at_ms: AtomicI64,
    sleep: Mutex<Sleep>,
}

/// Sleep detection state. Times are Unix milliseconds on the clock that stamps commands.
#[derive(Default)]
struct Sleep {
    /// When this process was last active, or 0 if it hasn't been yet.
    awake_at_ms: i64,
    ended_at_ms: i64,
    /// The term that was open when this process last slept or stalled. It counts as closed until a new command is applied.
    closed_term: u64,
    /// True while the clock is unconfirmed. Commands are then stamped with the last confirmed time, so this period
    /// counts as an outage.
    is_time_unconfirmed: bool,
    /// The term of the last applied command, and the cluster time since then.
    applied_term: u64,
    applied_ms: i64,
}

impl LeaderContact {
    pub(super) fn new() -> Self {
        Self { open_term: watch::Sender::new(0), seen_at_ms: AtomicI64::new(0), sleep: Mutex::default() }
    }

    /// Records that this process is running, and closes the term if the process has slept. Call this often, and before
    /// any action that depends on the time.
    ///
    /// The term is also closed when the clock becomes confirmed again. The next command then reports the unconfirmed
    /// period as an outage.
    pub(super) fn mark_awake(&self, now_ms: i64, is_time_confirmed: bool) {
        let mut sleep = self.sleep();
        let before_ms = std::mem::replace(&mut sleep.awake_at_ms, now_ms);
        let slept = before_ms > 0 && now_ms.saturating_sub(before_ms) >= SLEEP_THRESHOLD_MS;
        let was_unconfirmed = std::mem::replace(&mut sleep.is_time_unconfirmed, !is_time_confirmed);
        if !is_time_confirmed {
            // A closed term only reopens for a command stamped at or after `ended_at_ms`. Cluster time stands still
            // while the clock is unconfirmed, so no command could reach that time. Reset it to let the term reopen.
            sleep.ended_at_ms = 0;
        } else if slept || was_unconfirmed {
            sleep.ended_at_ms = now_ms;
            sleep.closed_term = self.open_term.send_replace(0).max(sleep.closed_term);
        }
        // Cap `ended_at_ms` at the current time. Otherwise, setting the clock back would keep the term closed until the
        // clock caught up.
        sleep.ended_at_ms = sleep.ended_at_ms.min(now_ms);
    }

    /// Records that this node leads in `term`, but is stalled. Only a command that is stamped later reopens the term.
    pub(super) fn mark_stalled(&self, term: u64, now_ms: i64) {
        let mut sleep = self.sleep();
        sleep.ended_at_ms = now_ms;
        sleep.closed_term = term;
        self.open_term.send_if_modified(|open| std::mem::take(open) > 0);
    }

    /// Records that a command from `term` was applied. `state_ms` is the resulting cluster time. A term is opened by
    /// its first command. After a sleep, only a command proposed since the sleep reopens the term.
    pub(super) fn command_applied(&self, term: u64, state_ms: i64) {
        let mut sleep = self.sleep();
        sleep.applied_term = sleep.applied_term.max(term);
        sleep.applied_ms = state_ms;

        if term <= sleep.closed_term && state_ms < sleep.ended_at_ms {
            return;
        }
        self.open_term.send_if_modified(|open| {
            let newer = *open < term;
            *open = term.max(*open);
            newer
        });
    }

    /// Opens `term` on a follower that hears its first leader since it started, if a recent command shows that this
    /// leader has already opened it. Any start closes the term, because the clock is unconfirmed at first.
    pub(super) fn rejoin(&self, term: u64, now_ms: i64) {
        if self.seen_at_ms.load(Ordering::Acquire) > 0 {
            return;
        }

        let sleep = self.sleep();
        if sleep.applied_term == term && now_ms.saturating_sub(sleep.applied_ms) <= MAX_STATE_AGE_MS {
            self.open_term.send_replace(term);
        }
    }

    /// Records that this node is the leader of `term`, or has heard from the leader of `term`.
    pub(super) fn leader_seen(&self, term: u64, now_ms: i64) {
        if self.is_open(term) {
            self.seen_at_ms.store(now_ms, Ordering::Release);
        }
    }

    /// Returns the time at which a working leader was last seen. A new leader reports this as the start of the outage.
    /// The result is never earlier than the cluster time `state_ms`, because a working leader stamped that time.
    pub(super) fn leaderless_since_ms(&self, state_ms: i64) -> i64 {
        self.seen_at_ms.load(Ordering::Acquire).max(state_ms)
    }

    /// Waits for `term` to be open on this node. Returns false on timeout.
    pub(super) async fn wait_until_open(&self, term: u64, timeout: Duration) -> bool {
        if self.is_open(term) {
            return true;
        }
        let mut open_term = self.open_term.subscribe();
        tokio::time::timeout(timeout, open_term.wait_for(|open| *open >= term)).await.is_ok_and(|waited| waited.is_ok())
    }

    /// Returns true if `term` is open, meaning that its leader has reported the preceding outage.
    pub(super) fn is_open(&self, term: u64) -> bool {
        *self.open_term.borrow() >= term
    }

    fn sleep(&self) -> MutexGuard<'_, Sleep> {
        self.sleep.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn outage_lasts_until_new_leader_applies_a_command() {
        let contact = LeaderContact::new();
        contact.command_applied(4, 0);
        contact.leader_seen(4, 1_000);
        // The leader of term 4 is gone. The leader of term 5 dies before its first command, so the leader of term 6
        // reports the outage.
        for now_ms in [1_400, 1_450, 1_500] {
            contact.leader_seen(5, now_ms);
        }
        contact.leader_seen(6, 1_900);
        assert_eq!(contact.leaderless_since_ms(990), 1_000);
        contact.command_applied(6, 0);
        contact.leader_seen(6, 2_000);
        assert_eq!(contact.leaderless_since_ms(990), 2_000);
    }

    #[test]
    fn outage_starts_no_earlier_than_cluster_time() {
        let contact = LeaderContact::new();
        assert_eq!(contact.leaderless_since_ms(60_000), 60_000);
        contact.command_applied(4, 0);
        contact.leader_seen(4, 1_000);
        assert_eq!(contact.leaderless_since_ms(60_000), 60_000, "the outage starts no earlier than cluster time");
    }

    #[test]
    fn term_is_closed_after_sleep_until_a_new_command_is_applied() {
        const MORNING_MS: i64 = 28_800_000;
        let contact = LeaderContact::new();
        contact.command_applied(4, 900);
        for now_ms in [1_000, 3_999] {
            contact.mark_awake(now_ms, true);
            contact.leader_seen(4, now_ms);
        }
        contact.mark_awake(MORNING_MS, true);
        contact.leader_seen(4, MORNING_MS);
        contact.command_applied(4, 3_990);
        assert!(!contact.is_open(4), "a command from before the pause doesn't open the term");
        assert_eq!(contact.leaderless_since_ms(3_990), 3_999);
        contact.command_applied(4, MORNING_MS + 50);
        contact.leader_seen(4, MORNING_MS + 60);
        assert_eq!(contact.leaderless_since_ms(0), MORNING_MS + 60);
    }

    /// Returns a follower that restarted at `now_ms` with a command of term 4, and then heard the leader of `term`.
    fn restarted_follower(term: u64, now_ms: i64) -> LeaderContact {
        let contact = LeaderContact::new();
        contact.command_applied(4, 1_000);
        contact.mark_awake(now_ms, false);
        contact.mark_awake(now_ms, true);
        contact.rejoin(term, now_ms);
        contact.leader_seen(term, now_ms);
        contact
    }

    #[test]
    fn restarted_follower_dates_outage_from_its_last_contact() {
        assert_eq!(restarted_follower(4, 50_000).leaderless_since_ms(1_000), 50_000);
    }

    #[test]
    fn restarted_follower_keeps_an_unreported_outage() {
        assert_eq!(restarted_follower(5, 50_000).leaderless_since_ms(1_000), 1_000, "term 5 isn't open");
        assert_eq!(restarted_follower(4, 3_600_000).leaderless_since_ms(1_000), 1_000, "cluster time stands still");
    }

    #[test]
    fn rejoining_does_not_undo_a_later_sleep() {
        let contact = restarted_follower(4, 5_000);
        contact.mark_awake(20_000, true);
        contact.rejoin(4, 20_000);
        assert!(!contact.is_open(4));
    }

    #[test]
    fn stall_counts_as_outage() {
        let contact = LeaderContact::new();
        contact.command_applied(4, 900);
        contact.leader_seen(4, 1_000);
        contact.mark_stalled(4, 6_000);
        contact.mark_stalled(4, 31_000);

        contact.command_applied(4, 950);
        contact.leader_seen(4, 31_020);
        assert!(!contact.is_open(4), "a command that waited in the stall doesn't open the term");
        assert_eq!(contact.leaderless_since_ms(950), 1_000);

        contact.command_applied(4, 31_050);
        assert!(contact.is_open(4));
    }

    #[test]
    fn term_reopens_after_clock_is_set_back() {
        let contact = LeaderContact::new();
        contact.command_applied(4, 900);
        for now_ms in [1_000, 7_200_000, 2_000] {
            contact.mark_awake(now_ms, true);
        }
        assert!(!contact.is_open(4));
        contact.command_applied(4, 2_050);
        assert!(contact.is_open(4));
    }

    #[test]
    fn newer_term_opens_after_process_was_suspended() {
        let contact = LeaderContact::new();
        contact.command_applied(4, 900);
        contact.mark_awake(1_000, true);
        contact.mark_awake(61_000, true);
        contact.command_applied(5, 1_500);
        assert!(contact.is_open(5), "a newer term opens despite the suspension");
    }

    /// Commands are still accepted while the clock is unconfirmed.
    #[test]
    fn period_with_unconfirmed_clock_counts_as_outage() {
        let contact = LeaderContact::new();
        contact.command_applied(4, 900);
        contact.mark_awake(1_000, true);
        contact.leader_seen(4, 1_000);
        contact.mark_awake(7_201_000, false);
        contact.command_applied(4, 900);
        assert!(contact.is_open(4), "commands are accepted at the last confirmed time");
        contact.mark_awake(9_000, true);
        assert!(!contact.is_open(4));
        assert_eq!(contact.leaderless_since_ms(900), 1_000);
        contact.command_applied(4, 9_001);
        assert!(contact.is_open(4));
    }

    #[test]
    fn command_from_older_term_does_not_close_current_term() {
        let contact = LeaderContact::new();
        contact.command_applied(6, 0);
        contact.command_applied(5, 0);
        contact.leader_seen(6, 2_000);
        assert_eq!(contact.leaderless_since_ms(0), 2_000);
    }

    #[tokio::test]
    async fn waiter_wakes_when_term_opens() {
        let contact = LeaderContact::new();
        assert!(!contact.wait_until_open(3, Duration::ZERO).await);
        let (opened, ()) =
            tokio::join!(contact.wait_until_open(3, Duration::from_secs(30)), async { contact.command_applied(3, 0) });
        assert!(opened);
    }
}
