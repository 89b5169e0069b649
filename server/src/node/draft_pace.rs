//! Lets the autosaves of different people share their rounds of replication.
//!
//! Before a deadline most writes are drafts, and they arrive one by one. Most of a lone write's cost is the round: the
//! messages, a sync on each node, and waking the threads. Nobody waits for an autosave, so it can wait for company.

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use tokio::time::Instant;

/// The longest time that a draft waits. With its round, it stays below the backlog at which a node counts as busy.
const INTERVAL: Duration = Duration::from_millis(60);

/// Decides when a draft may be proposed.
#[derive(Default)]
pub(super) struct DraftPace(Mutex<Option<Round>>);

/// The latest drafts that leave together.
struct Round {
    leaves_at: Instant,
    last_token_id: Vec<u8>,
}

impl DraftPace {
    /// Waits until a draft that was sent with this token may be proposed.
    pub(super) async fn admit(&self, token_id: &[u8]) {
        let now = Instant::now();
        let leaves_at = self.join(token_id, now);
        if leaves_at > now {
            tokio::time::sleep_until(leaves_at).await;
        }
    }

    fn join(&self, token_id: &[u8], now: Instant) -> Instant {
        let mut round = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let leaves_at = match &*round {
            Some(round) if round.leaves_at > now => round.leaves_at,
            Some(round) if round.last_token_id != token_id => now.max(round.leaves_at + INTERVAL),
            // Nobody else is saving.
            _ => now,
        };
        *round = Some(Round { leaves_at, last_token_id: token_id.into() });
        leaves_at
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_drafts_of_several_people_wait() {
        let (pace, start) = (DraftPace::default(), Instant::now());
        let leaves_ms =
            |(who, ms): (&str, u64)| (pace.join(who.as_bytes(), start + Duration::from_millis(ms)) - start).as_millis();
        let drafts = [("ada", 0), ("ada", 5), ("bob", 10), ("cy", 20), ("ada", 90), ("bob", 300)];
        assert_eq!(drafts.map(leaves_ms), [0, 5, 65, 65, 125, 300]);
    }
}
