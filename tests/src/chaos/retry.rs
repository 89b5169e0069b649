//! Retries operations that fail while faults are being injected.

use std::time::{Duration, Instant};

use lectern_client::{Call, Client, ClientError, new_key};

/// How long an operation is retried. This is longer than any fault lasts.
pub const RETRY_TIMEOUT: Duration = Duration::from_mins(5);
/// The pause between two attempts.
pub const RETRY_INTERVAL: Duration = Duration::from_millis(200);

/// Sends a request, retrying transient errors with the same idempotency key for up to [`RETRY_TIMEOUT`].
pub async fn call_with_retries<Q: Call>(client: &Client, request: Q) -> Result<Q::Response, ClientError> {
    let (key, begun) = (new_key(), Instant::now());
    loop {
        match client.call_with_key(&key, request.clone()).await {
            Err(error) if error.is_transient() && begun.elapsed() < RETRY_TIMEOUT => {
                tokio::time::sleep(RETRY_INTERVAL).await;
            }
            result => return result,
        }
    }
}

/// Repeats `attempt` after any error, for up to [`RETRY_TIMEOUT`].
pub async fn until_ok<T, E, F: Future<Output = Result<T, E>>>(attempt: impl Fn() -> F) -> Result<T, E> {
    let begun = Instant::now();
    loop {
        match attempt().await {
            Err(_) if begun.elapsed() < RETRY_TIMEOUT => {}
            result => return result,
        }
        tokio::time::sleep(RETRY_INTERVAL).await;
    }
}
