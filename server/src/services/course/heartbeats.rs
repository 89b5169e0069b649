//! Decides when a watch sends its heartbeats.
//!
//! Most of a lone heartbeat's cost is waking the node's threads. So watches that opened at about the same time send
//! theirs together.

use std::sync::LazyLock;
use std::time::Duration;

use tokio::time::{Instant, Interval, MissedTickBehavior};

const INTERVAL: Duration = Duration::from_secs(15);
/// Heartbeats are only due at multiples of this time. It divides [`INTERVAL`].
const SLOT: Duration = Duration::from_millis(200);

/// The start of the first slot.
static ORIGIN: LazyLock<Instant> = LazyLock::new(Instant::now);

/// Returns the timer of a watch that opens now.
pub(super) fn timer() -> Interval {
    let first = *ORIGIN + first_heartbeat(ORIGIN.elapsed());
    let mut timer = tokio::time::interval_at(first, INTERVAL);
    // A late heartbeat must not move the later ones out of their slot.
    timer.set_missed_tick_behavior(MissedTickBehavior::Skip);
    timer
}

/// Returns the time of a watch's first heartbeat. It is rounded down, because apps ping a node whose heartbeat is late.
fn first_heartbeat(opened: Duration) -> Duration {
    let into_slot = Duration::from_nanos_u128(opened.as_nanos() % SLOT.as_nanos());
    opened.saturating_sub(into_slot) + INTERVAL
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn watches_of_one_slot_share_their_heartbeats() {
        let due_ms = |opened_ms| first_heartbeat(Duration::from_millis(opened_ms)).as_millis();
        assert_eq!([0, 199, 200, 60_350].map(due_ms), [15_000, 15_000, 15_200, 75_200]);
    }
}
