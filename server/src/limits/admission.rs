//! Sheds the least important calls while a node is overloaded.
//!
//! Load is measured as waiting time, so nothing is tuned to a machine. The *backlog* is the age of the `CROWD`th oldest
//! call in progress. A few slow calls, or many fast ones, are no backlog. It ends as soon as its calls do.
//!
//! Invariants:
//! * Urgent calls are never shed.
//! * Each priority may always have `RESERVED_CALLS` in progress, so none starves.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// How many calls must wait before they count as a backlog.
const CROWD: usize = 32;
const RESERVED_CALLS: usize = 16;
/// The backlog at which a node is busy, and sheds reloads.
const BUSY_BACKLOG: Duration = Duration::from_millis(100);
/// The backlog at which autosaves are shed too.
const SEVERE_BACKLOG: Duration = Duration::from_millis(400);
/// Shed reloads are asked back one by one at this interval, so that refusing them doesn't become the load.
const RETRY_SPACING: Duration = Duration::from_millis(4);
const MAX_RETRY: Duration = Duration::from_secs(4);

/// How important a call is, from most to least.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Priority {
    /// Submissions, exam answers and other deliberate writes, and the reads that lead to them.
    Urgent,
    /// Saves of a draft that the client also has on its disk.
    Autosave,
    /// All other reads.
    Reload,
}

/// The calls in progress on one node.
#[derive(Default)]
pub(crate) struct Admission(Mutex<Calls>);

#[derive(Default)]
struct Calls {
    /// When each call began, by its ticket's number.
    began_at: BTreeMap<u64, Instant>,
    last_number: u64,
    count_by_priority: [usize; 3],
    /// When the reload that was shed last should return.
    last_retry_at: Option<Instant>,
}

/// Counts a call as in progress until it is dropped.
pub(crate) struct Ticket<'a> {
    admission: &'a Admission,
    number: u64,
    priority: Priority,
}

/// A call that was not admitted.
#[derive(Debug)]
pub(crate) struct Shed {
    pub(crate) retry_after: Duration,
}

impl Admission {
    /// Admits or sheds a call that arrives `now`.
    pub(crate) fn enter(&self, priority: Priority, now: Instant) -> Result<Ticket<'_>, Shed> {
        let mut calls = self.calls();
        let backlog = calls.backlog(now);

        let is_overloaded = match priority {
            Priority::Urgent => false,
            Priority::Autosave => backlog >= SEVERE_BACKLOG,
            Priority::Reload => backlog >= BUSY_BACKLOG,
        };
        if is_overloaded && calls.count_by_priority[priority as usize] >= RESERVED_CALLS {
            // An autosave can stay away for long, because its text is also on the client's disk.
            let retry_after = if priority == Priority::Autosave { MAX_RETRY } else { calls.next_turn(backlog, now) };
            return Err(Shed { retry_after });
        }

        calls.last_number += 1;
        let number = calls.last_number;
        calls.began_at.insert(number, now);
        calls.count_by_priority[priority as usize] += 1;
        Ok(Ticket { admission: self, number, priority })
    }

    fn calls(&self) -> MutexGuard<'_, Calls> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Calls {
    fn backlog(&self, now: Instant) -> Duration {
        self.began_at.values().nth(CROWD - 1).map_or(Duration::ZERO, |at| now.saturating_duration_since(*at))
    }

    /// Returns how long a shed reload must wait.
    fn next_turn(&mut self, backlog: Duration, now: Instant) -> Duration {
        let queue = self.last_retry_at.map_or(Duration::ZERO, |at| at.saturating_duration_since(now));
        let retry_after = (queue + RETRY_SPACING).max(backlog * 2).min(MAX_RETRY);
        self.last_retry_at = Some(now + retry_after);
        retry_after
    }
}

impl Drop for Ticket<'_> {
    fn drop(&mut self) {
        let mut calls = self.admission.calls();
        calls.began_at.remove(&self.number);
        calls.count_by_priority[self.priority as usize] -= 1;
    }
}

#[cfg(test)]
mod tests {
    use std::collections::VecDeque;

    use super::Priority::{Autosave, Reload, Urgent};
    use super::*;

    fn fill(admission: &Admission, priority: Priority, count: usize, now: Instant) -> Vec<Ticket<'_>> {
        (0..count).map_while(|_| admission.enter(priority, now).ok()).collect()
    }

    #[test]
    fn sheds_from_lowest_priority() {
        let admission = Admission::default();
        let start = Instant::now();
        let admitted = |wait| [Urgent, Autosave, Reload].map(|it| fill(&admission, it, 500, start + wait).len());

        let _few = fill(&admission, Urgent, CROWD - 1, start);
        assert_eq!(admitted(Duration::from_hours(1)), [500; 3], "a few slow calls are no overload");

        let one_more = fill(&admission, Urgent, 1, start);
        assert_eq!(admitted(BUSY_BACKLOG), [500, 500, RESERVED_CALLS]);
        assert_eq!(admitted(SEVERE_BACKLOG), [500, RESERVED_CALLS, RESERVED_CALLS]);

        drop(one_more);
        assert_eq!(admitted(SEVERE_BACKLOG), [500; 3]);
    }

    #[test]
    fn shed_calls_stay_away_longer_on_a_slower_node() {
        let admission = Admission::default();
        let start = Instant::now();
        let _waiting = [Autosave, Reload].map(|it| fill(&admission, it, RESERVED_CALLS, start));
        let retry_after = |priority, wait| admission.enter(priority, start + wait).err().unwrap().retry_after;

        assert_eq!(retry_after(Reload, BUSY_BACKLOG), Duration::from_millis(200));
        assert_eq!(retry_after(Reload, Duration::from_secs(1)), Duration::from_secs(2));
        assert_eq!(retry_after(Autosave, SEVERE_BACKLOG), MAX_RETRY);
    }

    /// For ten seconds, 400 clients a second arrive at a node that serves 200.
    #[test]
    fn twice_the_capacity_keeps_queue_short() {
        let admission = Admission::default();
        let start = Instant::now();
        let mut arrivals: BTreeMap<u64, u32> = (0..2_000).map(|tick| (tick, 2)).collect();
        let mut queue = VecDeque::new();
        let mut served = 0;

        for tick in 0..5_000 {
            for _ in 0..arrivals.remove(&tick).unwrap_or_default() {
                match admission.enter(Reload, start + Duration::from_millis(5 * tick)) {
                    Ok(ticket) => queue.push_back(ticket),
                    Err(shed) => {
                        let ticks = u64::try_from(shed.retry_after.as_millis() / 5).unwrap();
                        *arrivals.entry(tick + ticks).or_default() += 1;
                    }
                }
            }
            served += usize::from(queue.pop_front().is_some());
            assert!(queue.len() < 300, "calls are about to time out");
        }
        assert_eq!(served, 4_000);
    }
}
