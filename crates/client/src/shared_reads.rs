//! Lets the screens of an open app share one answer to the same read.
//!
//! The assignment screen, the workbench and the exam banner all follow one assignment, so each change would make all of
//! them ask. An answer is shared only until the next event, write or key. Reads are linearizable, so it then includes
//! every change that the app knows of.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use lectern_proto::v1;
use lectern_rpc::Call as _;
use prost::Message as _;
use tokio::sync::OnceCell;
use tokio::time::Instant;

use crate::{ClientError, EncodedCall};

/// Slightly longer than the student app holds back an event.
const MAX_AGE: Duration = Duration::from_secs(4);
/// A read that screens poll must not be listed here.
const METHODS: [&str; 3] =
    [v1::GetAssignmentRequest::PATH, v1::ListAttemptsRequest::PATH, v1::ListExtensionRequestsRequest::PATH];
/// Limits the memory of a task that reads a whole class's attempts.
const MAX_READS: usize = 16;

struct Answer {
    response: Bytes,
    arrived: Instant,
}

/// Empty while the read is in flight, and `None` if it has failed.
type Cell = Arc<OnceCell<Option<Answer>>>;
/// Reads by method and request.
type Reads = BTreeMap<(&'static str, Bytes), Cell>;

#[derive(Default)]
pub(crate) struct SharedReads(Mutex<Reads>);

impl SharedReads {
    /// Returns the answer to an equal read that is recent or in flight, or else the result of `send`.
    pub(crate) async fn get_or_send(
        &self,
        call: &EncodedCall,
        mut send: impl Future<Output = Result<Bytes, ClientError>> + Unpin,
    ) -> Result<Bytes, ClientError> {
        if !METHODS.contains(&call.method.path) {
            return send.await;
        }

        let pending = self.cell(call);
        let mut own_result = None;
        let read = async {
            let result = own_result.insert((&mut send).await);
            result.as_ref().ok().map(|response| Answer { response: response.clone(), arrived: Instant::now() })
        };
        let shared = pending.get_or_init(|| read).await;

        match (own_result, shared) {
            (Some(result), _) => result,
            (None, Some(answer)) if call.method.path == v1::GetAssignmentRequest::PATH => Ok(with_current_time(answer)),
            (None, Some(answer)) => Ok(answer.response.clone()),
            (None, None) => send.await,
        }
    }

    /// Makes later reads ask the server, even if an equal one is still in flight.
    pub(crate) fn clear(&self) {
        self.reads().clear();
    }

    fn cell(&self, call: &EncodedCall) -> Cell {
        let is_recent = |answer: &Option<Answer>| answer.as_ref().is_some_and(|it| it.arrived.elapsed() < MAX_AGE);
        let mut reads = self.reads();
        reads.retain(|_, cell| cell.get().is_none_or(is_recent));
        if reads.len() >= MAX_READS {
            reads.clear();
        }
        Arc::clone(reads.entry((call.method.path, call.request.clone())).or_default())
    }

    fn reads(&self) -> MutexGuard<'_, Reads> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Adds its age to the cluster time in a `GetAssignmentResponse`, because an exam's timer is set from that.
fn with_current_time(answer: &Answer) -> Bytes {
    let age_ms = i64::try_from(answer.arrived.elapsed().as_millis()).unwrap_or_default();
    if age_ms > 0
        && let Ok(mut response) = v1::GetAssignmentResponse::decode(answer.response.clone())
    {
        response.now_ms += age_ms;
        return lectern_rpc::encode(&response);
    }
    answer.response.clone()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn attempts(assignment: &str) -> EncodedCall {
        EncodedCall::new(&v1::ListAttemptsRequest { assignment: assignment.into(), ..Default::default() })
    }

    /// Reads from a server that would answer with `current`.
    async fn read(reads: &SharedReads, call: &EncodedCall, current: &'static str) -> Bytes {
        let send = async {
            tokio::task::yield_now().await;
            Ok(current.into())
        };
        reads.get_or_send(call, Box::pin(send)).await.unwrap()
    }

    #[tokio::test]
    async fn shares_only_equal_reads() {
        let reads = SharedReads::default();
        let [hw1, hw2] = ["hw1", "hw2"].map(attempts);
        let answers = tokio::join!(read(&reads, &hw1, "a"), read(&reads, &hw1, "b"), read(&reads, &hw2, "c"));
        assert_eq!(answers, ("a".into(), "a".into(), "c".into()));

        let polled = EncodedCall::new(&v1::GetCheckRequest::default());
        read(&reads, &polled, "queued").await;
        assert_eq!(read(&reads, &polled, "done").await, "done");
    }

    /// The server may have answered the earlier read before the change.
    #[tokio::test]
    async fn change_outdates_read_in_flight() {
        let reads = SharedReads::default();
        let call = attempts("hw1");
        tokio::join!(read(&reads, &call, "old"), async { reads.clear() });
        assert_eq!(read(&reads, &call, "new").await, "new");
    }

    #[tokio::test]
    async fn old_answer_expires() {
        let reads = SharedReads::default();
        let call = attempts("hw1");
        let old = Answer { response: "old".into(), arrived: Instant::now() - MAX_AGE };
        assert!(reads.cell(&call).set(Some(old)).is_ok());
        assert_eq!(read(&reads, &call, "new").await, "new");
    }

    #[tokio::test]
    async fn failure_is_not_shared() {
        let reads = SharedReads::default();
        let call = attempts("hw1");
        let fail = Box::pin(async {
            tokio::task::yield_now().await;
            Err(ClientError::unreachable("no answer"))
        });
        let (first, second) = tokio::join!(reads.get_or_send(&call, fail), read(&reads, &call, "new"));
        assert!(first.is_err());
        assert_eq!(second, "new");
    }

    #[test]
    fn cluster_time_advances() {
        let response = lectern_rpc::encode(&v1::GetAssignmentResponse { now_ms: 1_000, assignment: None });
        let answer = Answer { response, arrived: Instant::now() - Duration::from_secs(3) };
        assert!(v1::GetAssignmentResponse::decode(with_current_time(&answer)).unwrap().now_ms >= 4_000);
    }
}
