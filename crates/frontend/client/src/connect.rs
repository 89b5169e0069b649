//! Limits the time that connecting to a node may take.
//!
//! A short limit skips dead nodes quickly, but connecting takes three round trips, or four with a proxy. So the short
//! limit only applies once a connection has shown that the network is fast.

use std::io;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll};
use std::time::Duration;

use http::Uri;
use lectern_tls::Connector;
use tokio::time::{Instant, timeout};
use tonic::codegen::Service;

/// How many times longer connecting may take on a network that isn't known to be fast.
pub(crate) const SLOW_NETWORK_FACTOR: u32 = 4;

/// A connector with a time limit. Its clones share what they learn about the network.
#[derive(Clone, Debug)]
pub(crate) struct TimedConnector {
    pub(crate) inner: Connector,
    limit: Duration,
    is_network_fast: Arc<AtomicBool>,
}

impl TimedConnector {
    pub(crate) fn new(inner: Connector, limit: Duration) -> Self {
        Self { inner, limit, is_network_fast: Arc::default() }
    }

    /// Forgets that the network was fast. A connection may have broken because the computer moved to a slower one.
    pub(crate) fn forget_speed(&self) {
        self.is_network_fast.store(false, Ordering::Relaxed);
    }

    async fn within_limit<T>(self, connecting: impl Future<Output = io::Result<T>>) -> io::Result<T> {
        let started = Instant::now();
        let mut connecting = pin!(connecting);

        let mut result = timeout(self.limit, &mut connecting).await;
        if result.is_err() && !self.is_network_fast.load(Ordering::Relaxed) {
            result = timeout(self.limit * (SLOW_NETWORK_FACTOR - 1), connecting).await;
        }
        let Ok(connected) = result else {
            // The node may be busy. If every try were as short, none of its handshakes would ever finish.
            self.forget_speed();
            return Err(io::Error::new(io::ErrorKind::TimedOut, "no connection in time"));
        };
        let connection = connected?;

        self.is_network_fast.store(started.elapsed() < self.limit / 2, Ordering::Relaxed);
        Ok(connection)
    }
}

impl Service<Uri> for TimedConnector {
    type Response = <Connector as Service<Uri>>::Response;
    type Error = io::Error;
    type Future = Pin<Box<dyn Future<Output = io::Result<Self::Response>> + Send>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.inner.poll_ready(context)
    }

    fn call(&mut self, uri: Uri) -> Self::Future {
        let connecting = self.inner.call(uri);
        Box::pin(self.clone().within_limit(connecting))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn slow_network_gets_more_time() {
        let limit = Duration::from_millis(10);
        let connector = TimedConnector::new(Connector::plaintext(), limit);
        let slow = async {
            tokio::time::sleep(limit * 2).await;
            Ok(())
        };

        connector.clone().within_limit(slow).await.unwrap();

        let dead = connector.within_limit(std::future::pending::<io::Result<()>>()).await;
        assert_eq!(dead.unwrap_err().kind(), io::ErrorKind::TimedOut);
    }
}
