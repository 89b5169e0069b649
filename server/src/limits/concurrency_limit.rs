//! A concurrency limit with a bounded wait queue.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tonic::Status;

use crate::services::errors;

/// Limits how many operations run at once. Up to `max_queued` further callers wait, and any others are rejected
/// immediately.
#[derive(Clone)]
pub struct ConcurrencyLimit {
    permits: Arc<Semaphore>,
    waiting: Arc<AtomicUsize>,
    max_queued: usize,
    label: &'static str,
}

/// Counts a caller as queued until this guard is dropped, so the count stays correct even if the caller stops waiting.
struct QueueGuard<'a>(&'a AtomicUsize);

impl Drop for QueueGuard<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

impl ConcurrencyLimit {
    /// Creates a limit. `label` names the operations in error messages, for example "uploads".
    pub fn new(label: &'static str, max_concurrent: usize, max_queued: usize) -> Self {
        Self { permits: Arc::new(Semaphore::new(max_concurrent)), waiting: Arc::default(), max_queued, label }
    }

    /// Waits for a permit, or fails with `BUSY` if the queue is full. Dropping the permit releases it.
    pub async fn enter(&self) -> Result<OwnedSemaphorePermit, Status> {
        if let Ok(permit) = Arc::clone(&self.permits).try_acquire_owned() {
            return Ok(permit);
        }
        let busy_error = || errors::busy(format!("too many {} at once; try again in a moment", self.label));
        let before = self.waiting.fetch_add(1, Ordering::Relaxed);
        let _waiting = QueueGuard(&self.waiting);
        if before >= self.max_queued {
            return Err(busy_error());
        }
        Arc::clone(&self.permits).acquire_owned().await.map_err(|_| busy_error())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn rejects_callers_while_queue_is_full() {
        let limit = ConcurrencyLimit::new("tests", 1, 1);
        let first = limit.enter().await.unwrap();
        let queued = tokio::spawn({
            let limit = limit.clone();
            async move { limit.enter().await }
        });
        while limit.waiting.load(Ordering::Relaxed) == 0 {
            tokio::task::yield_now().await;
        }
        assert_eq!(limit.enter().await.unwrap_err().code(), tonic::Code::ResourceExhausted);
        drop(first);
        let second = queued.await.unwrap().unwrap();
        assert_eq!(limit.waiting.load(Ordering::Relaxed), 0);
        drop(second);
        drop(limit.enter().await.unwrap());
    }
}
