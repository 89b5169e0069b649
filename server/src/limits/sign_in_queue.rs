//! Turns a rush of password checks into a queue.
//!
//! The leader admits only the checks that it can finish in a few seconds. Any other caller gets a place in the queue, and
//! is told when to return. A place belongs to an address and a username, so clients need no ticket.
//!
//! Invariants:
//! * Asking again neither improves a place nor adds one.
//! * One address takes at most half of the capacity and half of the places, so it can't keep the others out.
//! * Places of clients that have left never make an idle node refuse a check.

use std::collections::HashMap;
use std::hash::{BuildHasher as _, RandomState};
use std::net::IpAddr;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// How much work one address may have in progress. All addresses together may have twice as much.
const SHARE_TIME: Duration = Duration::from_secs(3);
/// The bounds of that share, in checks.
const MIN_SHARE: usize = 8;
const MAX_SHARE: usize = 256;
const MAX_PLACES: usize = 8_192;
const MIN_WAIT: Duration = Duration::from_millis(500);
/// Clients return after this time, even if they were told a longer wait.
const MAX_ABSENCE: Duration = Duration::from_secs(10);
/// Others may pass a client that is this late.
const GRACE_PERIOD: Duration = Duration::from_secs(1);
/// A client that is this late loses its place.
const FORGET_AFTER: Duration = Duration::from_secs(20);

/// The password checks that are in progress or waiting.
#[derive(Default)]
pub(crate) struct SignInQueue {
    hasher: RandomState,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// The address of each check in progress.
    admitted: Vec<IpAddr>,
    /// In the order of their first calls.
    places: Vec<Place>,
}

struct Place {
    address: IpAddr,
    username_hash: u64,
    expected_at: Instant,
}

/// Counts a check as in progress until it is dropped.
pub(crate) struct Turn<'a> {
    queue: &'a SignInQueue,
    address: IpAddr,
}

impl SignInQueue {
    /// Admits a check, or returns the estimated time until its turn. The node finishes one check every `pace`.
    pub(crate) fn enter(
        &self,
        address: IpAddr,
        username: &str,
        pace: Duration,
        now: Instant,
    ) -> Result<Turn<'_>, Duration> {
        let username_hash = self.hasher.hash_one(username);
        let share = SHARE_TIME.as_micros() / pace.as_micros().max(1);
        let share = usize::try_from(share).unwrap_or(MAX_SHARE).clamp(MIN_SHARE, MAX_SHARE);

        let mut state = self.state();
        state.forget_absent(now);
        let position = state.places.iter().position(|it| it.username_hash == username_hash && it.address == address);

        let is_nearly_idle = state.admitted.len() < share / 4;
        if is_nearly_idle || has_room(state.ahead_of(position, now), address, share) {
            if let Some(position) = position {
                state.places.remove(position);
            }
            state.admitted.push(address);
            return Ok(Turn { queue: self, address });
        }

        // The client returns when half a share is left, so that the estimate can be wrong in either direction.
        let checks = state.ahead_of(position, now).count().saturating_sub(share / 2);
        let wait = pace.saturating_mul(u32::try_from(checks).unwrap_or(u32::MAX)).max(MIN_WAIT);

        let expected_at = now + wait.min(MAX_ABSENCE);
        if let Some(position) = position {
            state.places[position].expected_at = expected_at;
        } else if state.has_place_for(address) {
            state.places.push(Place { address, username_hash, expected_at });
        }
        Err(wait)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    fn forget_absent(&mut self, now: Instant) {
        let cutoff = now.checked_sub(FORGET_AFTER);
        self.places.retain(|place| Some(place.expected_at) > cutoff);
    }

    /// Returns the address of each check that goes before the place at `position`, or before a newcomer.
    fn ahead_of(&self, position: Option<usize>, now: Instant) -> impl Iterator<Item = IpAddr> {
        let cutoff = now.checked_sub(GRACE_PERIOD);
        let earlier = &self.places[..position.unwrap_or(self.places.len())];
        let punctual = earlier.iter().filter(move |place| Some(place.expected_at) > cutoff);
        self.admitted.iter().copied().chain(punctual.map(|place| place.address))
    }

    fn has_place_for(&self, address: IpAddr) -> bool {
        let own = self.places.iter().filter(|place| place.address == address).count();
        self.places.len() < MAX_PLACES && own < MAX_PLACES / 2
    }
}

/// Returns true if there is room for `address` after the checks `ahead`, of which each address gets at most its `share`.
fn has_room(ahead: impl Iterator<Item = IpAddr>, address: IpAddr, share: usize) -> bool {
    let mut counts: HashMap<IpAddr, usize> = HashMap::new();
    let mut total = 0;
    for other in ahead {
        let count = counts.entry(other).or_default();
        if *count < share {
            *count += 1;
            total += 1;
        }
        if total == 2 * share || (other == address && *count == share) {
            return false;
        }
    }
    true
}

impl Drop for Turn<'_> {
    fn drop(&mut self) {
        let mut state = self.queue.state();
        if let Some(position) = state.admitted.iter().position(|address| *address == self.address) {
            state.admitted.swap_remove(position);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeSet, VecDeque};
    use std::net::Ipv4Addr;

    use super::*;

    const HALL: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1));
    const HOME: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 2));
    const PACE: Duration = Duration::from_millis(40);
    const SHARE: usize = 75;

    /// Lets students in the hall ask once, and returns the turns of those who are admitted.
    fn crowd(queue: &SignInQueue, students: usize, now: Instant) -> Vec<Turn<'_>> {
        (0..students).filter_map(|student| queue.enter(HALL, &student.to_string(), PACE, now).ok()).collect()
    }

    /// 1,000 students arrive in ten seconds at a node that needs forty for them. The node may misjudge its speed.
    #[test]
    fn rush_is_served_in_order_with_few_calls() {
        for (addresses, estimate) in [(1, PACE), (1_000, PACE), (1, PACE * 2 / 3), (1, PACE * 3 / 2)] {
            let queue = SignInQueue::default();
            let start = Instant::now();
            let mut arrivals: BTreeSet<_> =
                (0..1_000_u32).map(|student| (start + PACE / 4 * student, student)).collect();
            let mut admitted = VecDeque::new();
            let mut calls = 0;

            for now in (0..1_100).map(|tick| start + PACE * tick) {
                while arrivals.first().is_some_and(|(at, _)| *at <= now) {
                    let (_, student) = arrivals.pop_first().unwrap();
                    calls += 1;
                    match queue.enter(Ipv4Addr::from(student % addresses).into(), &student.to_string(), estimate, now) {
                        Ok(turn) => admitted.push_back((student, now, turn)),
                        Err(wait) => assert!(arrivals.insert((now + wait.min(MAX_ABSENCE), student))),
                    }
                }

                if let Some((student, admitted_at, _turn)) = admitted.pop_front() {
                    assert!(now - admitted_at <= SHARE_TIME * 2, "too much was admitted");
                    assert!(now - start <= PACE * student + SHARE_TIME * 2, "student {student} was passed over");
                }
            }

            assert!(arrivals.is_empty() && admitted.is_empty(), "the node was idle while students waited");
            assert!(calls < 4_000, "{calls} calls");
        }
    }

    #[test]
    fn asking_again_changes_nothing() {
        let queue = SignInQueue::default();
        let now = Instant::now();
        let mut turns = crowd(&queue, SHARE, now);
        let wait = |username| queue.enter(HALL, username, PACE, now).err();

        let first = wait("ada").unwrap();
        assert!((0..100).all(|_| wait("bob") == Some(first + PACE)));
        assert_eq!(wait("eve"), Some(first + PACE * 2));

        turns.pop();
        assert!(wait("bob").is_some());
        assert_eq!(wait("ada"), None);
    }

    #[test]
    fn one_address_cannot_keep_others_out() {
        let queue = SignInQueue::default();
        let now = Instant::now();
        let turns = crowd(&queue, MAX_PLACES / 2 + 2 * SHARE, now);

        assert_eq!(turns.len(), SHARE);
        assert_eq!(queue.state().places.len(), MAX_PLACES / 2);
        assert!(queue.enter(HOME, "ada", PACE, now).is_ok());
    }

    #[test]
    fn abandoned_places_do_not_block() {
        let queue = SignInQueue::default();
        let now = Instant::now();
        let mut turns = crowd(&queue, 500, now);
        let is_admitted = |after| queue.enter(HALL, "ada", PACE, now + after).is_ok();

        turns.pop();
        assert!(!is_admitted(Duration::ZERO));
        assert!(is_admitted(MAX_ABSENCE + GRACE_PERIOD));

        turns.clear();
        assert!(is_admitted(Duration::ZERO), "the node is idle");

        assert!(is_admitted(MAX_ABSENCE + FORGET_AFTER));
        assert!(queue.state().places.is_empty());
    }
}
