//! Makes new connections wait for their turn to shake hands. A refused client would only connect again.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// Limits concurrent handshakes. One address gets at most half of them. The connection limit bounds the queue.
pub(super) struct HandshakeQueue {
    all: Arc<Semaphore>,
    by_address: Mutex<HashMap<IpAddr, Arc<Semaphore>>>,
    max_per_address: usize,
}

impl HandshakeQueue {
    pub(super) fn new(max: usize) -> Self {
        Self { all: Arc::new(Semaphore::new(max)), by_address: Mutex::default(), max_per_address: max / 2 }
    }

    /// Waits for a turn, which lasts until the permits are dropped.
    pub(super) async fn enter(&self, address: IpAddr) -> [OwnedSemaphorePermit; 2] {
        let new_share = || Arc::new(Semaphore::new(self.max_per_address));
        let share = Arc::clone(self.addresses().entry(address).or_insert_with(new_share));

        let own = share.acquire_owned().await;
        let shared = Arc::clone(&self.all).acquire_owned().await;
        [own, shared].map(|permit| permit.expect("the semaphores are never closed"))
    }

    /// Forgets the addresses that have no handshake running or waiting.
    pub(super) fn forget_idle(&self) {
        self.addresses().retain(|_, share| Arc::strong_count(share) > 1);
    }

    fn addresses(&self) -> MutexGuard<'_, HashMap<IpAddr, Arc<Semaphore>>> {
        self.by_address.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use std::task::{Context, Waker};

    use super::*;

    #[tokio::test]
    async fn handshake_over_limit_waits() {
        let queue = HandshakeQueue::new(2);
        let address = IpAddr::from([127, 0, 0, 1]);
        let first = queue.enter(address).await;
        queue.forget_idle();

        let mut second = Box::pin(queue.enter(address));
        assert!(second.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending());

        drop(first);
        drop(second.await);
        queue.forget_idle();
        assert!(queue.addresses().is_empty());
    }
}
