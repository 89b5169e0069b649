//! Helpers for server-streaming calls. Each stream has a task that sends through a small buffer, and stops when the
//! client disconnects or the node shuts down.

use std::pin::pin;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, mpsc, watch};
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Response, Status};

use super::errors;
use crate::limits::{ConcurrencyLimit, HeldSlots};
use crate::node::NodeError;

/// The response type of a server-streaming method.
pub type ResponseStream<T> = ReceiverStream<Result<T, Status>>;

/// The number of messages buffered for a slow client. When the buffer is full, the sending task waits.
const BUFFER: usize = 4;

/// How long to wait for a client to read a message before ending its stream.
const SEND_TIMEOUT: Duration = Duration::from_mins(1);

/// The interval between keepalive messages to a client that is waiting for a permit.
const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(5);

/// The sending half of a response stream.
pub struct StreamSender<T> {
    sender: mpsc::Sender<Result<T, Status>>,
}

/// The reason a stream's task ended early.
pub enum StreamError {
    /// The client disconnected or stopped reading, so no error is sent.
    ClientGone,
    /// The task failed. The status is sent to the client.
    Failed(Status),
}

impl From<Status> for StreamError {
    fn from(status: Status) -> Self {
        Self::Failed(status)
    }
}

impl<T> StreamSender<T> {
    /// Sends a message, waiting if the buffer is full.
    pub async fn send(&self, message: T) -> Result<(), StreamError> {
        // Time out, because a stalled client holds a permit that other clients are waiting for.
        let sent = tokio::time::timeout(SEND_TIMEOUT, self.sender.send(Ok(message))).await;
        sent.map_err(|_| StreamError::ClientGone)?.map_err(|_| StreamError::ClientGone)
    }
}

/// A concurrency permit that is acquired after the stream has started. When a whole class downloads a file, waiting for
/// a permit can take longer than the call deadline. Pass a clone to `spawn` as one of the stream's `permits`.
#[derive(Clone, Default)]
pub struct DeferredPermit(Arc<OnceLock<OwnedSemaphorePermit>>);

impl DeferredPermit {
    /// Waits for a permit from `limit`, sending `keepalive` to the client periodically.
    pub async fn wait<T: Clone>(
        &self,
        limit: &ConcurrencyLimit,
        out: &StreamSender<T>,
        keepalive: &T,
    ) -> Result<(), StreamError> {
        let mut acquire = pin!(limit.enter());
        let mut ticker = tokio::time::interval(KEEPALIVE_INTERVAL);
        let permit = loop {
            tokio::select! {
                biased;
                permit = &mut acquire => break permit?,
                _ = ticker.tick() => out.send(keepalive.clone()).await?,
            }
        };
        // Each stream only waits once, so the cell is still empty.
        let _ = self.0.set(permit);
        Ok(())
    }
}

/// Spawns `task`, and runs it until it finishes, the client disconnects or the node stops. The `permits` are released
/// once the task has ended and the client has read the whole response.
pub fn spawn<T, F>(
    mut stopping: watch::Receiver<bool>,
    permits: impl Send + Sync + 'static,
    task: impl FnOnce(StreamSender<T>) -> F + Send + 'static,
) -> Response<ResponseStream<T>>
where
    T: Send + 'static,
    F: Future<Output = Result<(), StreamError>> + Send + 'static,
{
    let (sender, receiver) = mpsc::channel(BUFFER);
    let mut response = Response::new(ReceiverStream::new(receiver));
    let held = HeldSlots::new(permits);
    response.extensions_mut().insert(held.clone());
    let running = task(StreamSender { sender: sender.clone() });
    tokio::spawn(async move {
        let _held = held;
        let result = tokio::select! {
            result = running => result,
            () = sender.closed() => Err(StreamError::ClientGone),
            _ = stopping.wait_for(|stopping| *stopping) => Err(errors::from_node(&NodeError::Stopping).into()),
        };
        if let Err(StreamError::Failed(status)) = result {
            // Ignore send errors, since the client may have disconnected.
            let _ = sender.send(Err(status)).await;
        }
    });
    response
}

#[cfg(test)]
mod tests {
    use std::task::Poll;

    use tokio_stream::StreamExt as _;

    use super::*;

    /// Also checks that the client receives keepalives while the stream waits for its permit.
    #[tokio::test]
    async fn permit_is_held_until_response_is_read() {
        let limit = ConcurrencyLimit::new("tests", 1, 1);
        let first_permit = limit.enter().await.unwrap();
        let (_stop, stopping) = watch::channel(false);
        let (permit, queue) = (DeferredPermit::default(), limit.clone());
        let response = spawn(stopping, permit.clone(), async move |out| {
            permit.wait(&queue, &out, &"wait").await?;
            out.send("it is your turn").await
        });
        let (_, mut messages, extensions) = response.into_parts();
        assert_eq!(messages.next().await.unwrap().unwrap(), "wait");
        drop(first_permit);
        let messages: Vec<&str> = messages.map(Result::unwrap).collect().await;
        assert_eq!(messages.last(), Some(&"it is your turn"));
        let mut next = pin!(limit.enter());
        let is_free = std::future::poll_fn(|context| Poll::Ready(next.as_mut().poll(context).is_ready())).await;
        assert!(!is_free, "the permit is held until the response is consumed");
        drop(extensions);
        drop(next.await.unwrap());
    }
}
