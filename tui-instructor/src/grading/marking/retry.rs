//! Retries a change with exponential backoff until the cluster accepts or refuses it.

use std::future::Future;
use std::time::Duration;

use lectern_tui_kit::remote::Failure;

/// The delay before the first retry. It doubles on each retry, up to `MAX_BACKOFF`.
const INITIAL_BACKOFF: Duration = Duration::from_millis(500);
const MAX_BACKOFF: Duration = Duration::from_secs(10);

/// Calls `attempt` until it succeeds or fails permanently. After each transient failure, passes the failure to
/// `on_retry` and waits with `sleep`. Every attempt must use the same idempotency key.
pub async fn until_decided<T, A, W, P>(
    mut attempt: impl FnMut() -> A,
    mut on_retry: impl FnMut(Failure) -> W,
    mut sleep: impl FnMut(Duration) -> P,
) -> Result<T, Failure>
where
    A: Future<Output = Result<T, Failure>>,
    W: Future<Output = ()>,
    P: Future<Output = ()>,
{
    let mut backoff = INITIAL_BACKOFF;
    loop {
        match attempt().await {
            Err(failure) if failure.transient => on_retry(failure).await,
            result => return result,
        }
        sleep(backoff).await;
        backoff = (backoff * 2).min(MAX_BACKOFF);
    }
}
