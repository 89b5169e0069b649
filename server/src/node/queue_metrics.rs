//! Exports the length and the oldest wait of the autograder's queue.

use std::time::Duration;

use super::Node;
use crate::metrics::SIZES_INTERVAL;

/// Keeps the queue's gauges up to date. Each node reads its own state, so they also work without a leader.
pub(super) async fn run(node: Node) {
    node.upgraded().await;
    loop {
        // A failed read is repeated in the next round.
        if let Ok(Ok(queue)) = node.read_stale(lectern_lms::checks::queue_status).await {
            let oldest_wait = Duration::from_millis(queue.oldest_wait_ms.unwrap_or(0).unsigned_abs());
            metrics::gauge!("lectern_autograder_queue_length").set(queue.length);
            metrics::gauge!("lectern_autograder_oldest_wait_seconds").set(oldest_wait.as_secs_f64());
        }
        tokio::time::sleep(SIZES_INTERVAL).await;
    }
}
