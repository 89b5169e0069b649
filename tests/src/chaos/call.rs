//! Sends a single request to a single node and classifies the result conservatively. Unlike the client library, this
//! module never retries, so every attempt has its own outcome.

use std::error::Error;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use http::uri::PathAndQuery;
use lectern_client::{Trust, v1};
use lectern_rpc::Call;
use lectern_rpc::v1::cluster_service_client::ClusterServiceClient;
use tokio::task::JoinSet;
use tonic::client::Grpc;
use tonic::metadata::MetadataValue;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, ConnectError, Request, Status};
use tonic_prost::ProstCodec;
use tonic_types::StatusExt as _;

use crate::chaos::network::Addresses;
use crate::chaos::round::lock;
use crate::chaos::service::{Answer, Refusal};

const CALL_TIMEOUT: Duration = Duration::from_millis(1_500);
const CONNECT_TIMEOUT: Duration = Duration::from_millis(500);
/// The interval and timeout of HTTP/2 pings, which detect nodes that are paused or partitioned.
const KEEPALIVE: Duration = Duration::from_secs(1);
const MAX_ANSWER_BYTES: usize = 32 * 1024 * 1024;
/// If an `UNAVAILABLE` status has one of these reasons, the request is guaranteed to have had no effect.
const NO_EFFECT_REASONS: [&str; 4] = ["NO_LEADER", "NO_QUORUM", "CLOCK_OFFSET", "STOPPING"];

/// Connections to all nodes.
#[derive(Clone, Debug)]
pub struct Nodes {
    addresses: Addresses,
    /// One channel per slot (see `Addresses`).
    channels: Vec<Channel>,
    /// The timeout for one attempt. Clones share it.
    timeout: Arc<Mutex<Duration>>,
}

impl Nodes {
    /// Creates the channels. Each connects on first use.
    pub fn new(addresses: &Addresses, trust: &Trust) -> Result<Self, String> {
        let connector = trust.node_connector(None);
        let channel = |slot| {
            let endpoint = Endpoint::from_shared(format!("http://{}", addresses.client(slot)));
            endpoint.map_err(|error| error.to_string()).map(|endpoint| {
                endpoint
                    .connect_timeout(CONNECT_TIMEOUT)
                    .tcp_nodelay(true)
                    .http2_keep_alive_interval(KEEPALIVE)
                    .keep_alive_timeout(KEEPALIVE)
                    .connect_with_connector_lazy(connector.clone())
            })
        };
        let channels = (1..=addresses.slot_count()).map(channel).collect::<Result<_, _>>()?;
        Ok(Self { addresses: addresses.clone(), channels, timeout: Arc::new(Mutex::new(CALL_TIMEOUT)) })
    }

    /// Returns the same connections with a timeout of their own.
    #[must_use]
    pub fn with_timeout(self, timeout: Duration) -> Self {
        Self { timeout: Arc::new(Mutex::new(timeout)), ..self }
    }

    /// Changes the timeout for later attempts, including those of clones.
    pub fn set_timeout(&self, timeout: Duration) {
        *lock(&self.timeout) = timeout;
    }

    /// Returns the number of nodes. Nodes are numbered from 1.
    pub fn count(&self) -> u32 {
        self.addresses.nodes
    }

    fn channel(&self, node: u32) -> Channel {
        self.channels[self.addresses.slot(node) as usize - 1].clone()
    }

    /// Sends `request` to `node` once. `key` is the idempotency key, if any.
    pub async fn call<Q: Call>(&self, node: u32, token: &str, key: Option<&str>, request: Q) -> Answer<Q::Response> {
        let mut call = Request::new(request);
        let headers = [("authorization", Some(format!("Bearer {token}"))), ("idempotency-key", key.map(String::from))];
        for (name, text) in headers {
            match text.map(MetadataValue::try_from) {
                Some(Ok(value)) => drop(call.metadata_mut().insert(name, value)),
                Some(Err(_)) => return Answer::NotDone(format!("{name} is not ASCII")),
                None => {}
            }
        }
        let mut grpc = Grpc::new(self.channel(node)).max_decoding_message_size(MAX_ANSWER_BYTES);
        let attempt = async {
            if let Err(error) = grpc.ready().await {
                return Answer::NotDone(root_cause(&error));
            }
            let codec = ProstCodec::<Q, Q::Response>::default();
            match grpc.unary(call, PathAndQuery::from_static(Q::PATH), codec).await {
                Ok(response) => Answer::Done(response.into_inner()),
                Err(status) => classify(&status),
            }
        };
        let timeout = *lock(&self.timeout);
        tokio::time::timeout(timeout, attempt)
            .await
            .unwrap_or_else(|_| Answer::Unknown(format!("no answer in {timeout:?}")))
    }

    /// Returns the cluster status as `node` sees it, or `None` if the request fails.
    pub async fn status(&self, node: u32) -> Option<v1::GetStatusResponse> {
        let mut cluster = ClusterServiceClient::new(self.channel(node));
        let request = cluster.get_status(v1::GetStatusRequest::default());
        tokio::time::timeout(CONNECT_TIMEOUT, request).await.ok()?.ok().map(tonic::Response::into_inner)
    }

    /// Returns the current leader. If several nodes claim to lead, returns the one with the highest term.
    pub async fn leader(&self) -> Option<u32> {
        let mut requests = JoinSet::new();
        for node in 1..=self.count() {
            let nodes = self.clone();
            requests.spawn(async move { nodes.status(node).await.map(|status| (status, node)) });
        }
        let statuses = requests.join_all().await.into_iter().flatten();
        let leaders = statuses.filter(|(status, node)| status.leader_id == u64::from(self.addresses.member_id(*node)));
        leaders.map(|(status, node)| (status.term, node)).max().map(|(_, node)| node)
    }
}

/// Classifies an error status by whether the request took effect. If in doubt, the outcome is unknown.
fn classify<T>(status: &Status) -> Answer<T> {
    if is_connect_error(status) {
        return Answer::NotDone(root_cause(status));
    }
    let message = status.message().to_owned();
    let Some(reason) = status.get_details_error_info().map(|info| info.reason).filter(|reason| !reason.is_empty())
    else {
        return Answer::Unknown(format!("{:?}: {message}", status.code()));
    };
    match status.code() {
        Code::Unavailable if NO_EFFECT_REASONS.contains(&&*reason) => Answer::NotDone(reason),
        Code::ResourceExhausted if reason == "BUSY" => Answer::NotDone(reason),
        Code::Unavailable | Code::Internal | Code::Unknown | Code::DeadlineExceeded | Code::Cancelled => {
            Answer::Unknown(reason)
        }
        _ => Answer::Refused(Refusal { reason, message }),
    }
}

/// Returns true if connecting failed, which means that the request was never sent.
fn is_connect_error(status: &Status) -> bool {
    std::iter::successors(status.source(), |&error| error.source()).any(<dyn Error>::is::<ConnectError>)
}

fn root_cause(error: &(dyn Error + 'static)) -> String {
    let mut cause = error;
    while let Some(source) = cause.source() {
        cause = source;
    }
    cause.to_string()
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use tonic_types::ErrorDetails;

    use super::*;

    fn status(code: Code, reason: &str) -> Status {
        Status::with_error_details(code, "words", ErrorDetails::with_error_info(reason, "lectern", HashMap::new()))
    }

    #[test]
    fn outcome_is_unknown_unless_node_guarantees_no_effect() {
        for reason in NO_EFFECT_REASONS {
            assert_eq!(classify::<()>(&status(Code::Unavailable, reason)), Answer::NotDone(reason.into()));
        }
        assert!(matches!(classify::<()>(&status(Code::Unavailable, "OUTCOME_UNKNOWN")), Answer::Unknown(_)));
        assert!(matches!(classify::<()>(&status(Code::Internal, "INTERNAL")), Answer::Unknown(_)));
        assert!(matches!(classify::<()>(&Status::unavailable("broken pipe")), Answer::Unknown(_)));
        assert!(matches!(classify::<()>(&Status::cancelled("reset")), Answer::Unknown(_)));
    }

    #[test]
    fn stale_revision_is_classified_as_refusal() {
        let Answer::Refused(refusal) = classify::<()>(&status(Code::Aborted, "STALE_REVISION")) else {
            panic!("a stale revision is a refusal");
        };
        assert_eq!(refusal.reason, "STALE_REVISION");
    }

    #[tokio::test]
    async fn clones_share_timeout_unless_they_have_their_own() {
        let nodes = Nodes::new(&Addresses::new("127.79.1", 1), &Trust::Loopback).unwrap();
        let (shared, own) = (nodes.clone(), nodes.clone().with_timeout(Duration::MAX));
        nodes.set_timeout(Duration::ZERO);
        assert_eq!(*lock(&shared.timeout), Duration::ZERO);
        assert_eq!(*lock(&own.timeout), Duration::MAX);
    }

    #[tokio::test]
    async fn failed_connection_counts_as_not_done() {
        let nodes = Nodes::new(&Addresses::new("127.79.1", 1), &Trust::Loopback).unwrap();
        let answer = nodes.call(1, "token", Some("key"), v1::GetCourseRequest::default()).await;
        assert!(matches!(answer, Answer::NotDone(_)), "{answer:?}");
        assert_eq!(nodes.leader().await, None);
    }
}
