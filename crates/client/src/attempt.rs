//! One attempt at a unary call: connects to a node, sends the request, and waits for the answer.
//!
//! A subcommand gives up on a silent node after a timeout. An open app waits for as long as its node answers pings,
//! because a class that repeats its slow calls keeps the cluster overloaded. A bulk call waits in the same way, because
//! a retry would only start its work again. The timeout of an upload starts when the node has all of it.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http::uri::PathAndQuery;
use lectern_proto::{contract, v1};
use lectern_rpc::{BytesCodec, Call as _, Kind};
use tokio::time::{Instant, timeout};
use tonic::metadata::{Ascii, MetadataMap, MetadataValue};
use tonic::{Request, Status};

use crate::backoff::doubled;
use crate::connection::Connection;
use crate::error::{FailureKind, final_error};
use crate::failure::{AttemptError, status_message};
use crate::issuer::{TokenDecision, other_cluster_status};
use crate::node::{Lane, Node};
use crate::{Client, ClientError, Secret, hedge};

/// The response header that holds the leader's client address.
const LEADER_HEADER: &str = "lectern-leader";
const MAX_RESPONSE_BYTES: usize = 32 * 1024 * 1024;
/// The maximum length of a token. Valid tokens are much shorter than this. A longer token would make a header that
/// nodes don't accept.
const MAX_TOKEN_BYTES: usize = 1024;
/// A request of this size can clog a slow link.
pub(crate) const LARGE_REQUEST_BYTES: usize = 128 << 10;
/// On a slow link, a request of this size outlasts a subcommand's keep-alive.
const UPLOAD_BYTES: usize = 32 << 10;
/// The calls that preview or make a change to a whole class. Their time grows with the class.
const BULK_CALLS: [&str; 10] = [
    v1::ChangeGradesRequest::PATH,
    v1::GiveFeedbackRequest::PATH,
    v1::ImportRosterRequest::PATH,
    v1::ImportTeamsRequest::PATH,
    v1::ImportUsersRequest::PATH,
    v1::PrepareGradeRequest::PATH,
    v1::PreviewDeletionRequest::PATH,
    v1::PreviewFeedbackRequest::PATH,
    v1::PreviewRuleChangesRequest::PATH,
    v1::PreviewScoreWriteRequest::PATH,
];

/// An encoded request with its idempotency key.
pub(crate) struct RawRequest {
    pub(crate) path: &'static str,
    pub(crate) kind: Kind,
    pub(crate) request: Bytes,
    pub(crate) key: Option<String>,
    /// True for a pledge that was stripped of its content, which may be clogging the connection for calls.
    pub(crate) is_bare: bool,
}

/// An attempt at a call, which can be sent to any node.
pub(crate) struct Attempt<'a> {
    pub(crate) client: &'a Client,
    pub(crate) raw: &'a RawRequest,
    pub(crate) key: Option<&'a MetadataValue<Ascii>>,
    /// The number of the call's attempts that have failed.
    pub(crate) number: u32,
    /// When the call began.
    pub(crate) started: Instant,
    /// When the call ends.
    pub(crate) deadline: Instant,
}

impl Attempt<'_> {
    /// Picks the node for this attempt. An open app stays with its own node, which forwards its writes.
    pub(crate) fn pick_node(&self, avoid: &[String]) -> Arc<Node> {
        self.client.nodes().pick(self.raw.kind != Kind::Read && !self.stays_with_its_node(), avoid)
    }

    /// Sends the request to `node`, and records what its answer says about the cluster.
    pub(crate) async fn send(&self, node: &Node) -> Result<Bytes, AttemptError> {
        let client = self.client;
        client.nodes().resolve(node, self.time_left()).await;
        let time_limit = self.time_limit();
        let connection = self.connect(node, time_limit).await?;

        let result = tokio::select! {
            biased;
            result = self.exchange(node, &connection, time_limit) => result,
            () = connection.ping_until_dead(), if self.waits_for_pings() || connection.uplink().is_some() => {
                Err(AttemptError::no_response(&node.address, self.started.elapsed()))
            }
        };

        match &result {
            Ok(_) => {
                connection.record_answer();
                record_response(client, node);
            }
            Err(failure) if failure.has_server_reason() => {
                connection.record_answer();
                client.nodes().record_contact();
                if failure.kind == FailureKind::Final {
                    record_response(client, node);
                }
            }
            Err(_) => {}
        }
        result
    }

    async fn connect(&self, node: &Node, time_limit: Duration) -> Result<Arc<Connection>, AttemptError> {
        let shortest = self.client.options().connect_timeout;
        match timeout(time_limit.clamp(shortest, shortest * 2), node.connect(self.lane())).await {
            Ok(Ok(connection)) => Ok(connection),
            Ok(Err(error)) => Err(AttemptError::connect_failed(self.client, &node.address, &error)),
            Err(_) => Err(AttemptError::not_sent(&node.address, "no connection in time")),
        }
    }

    /// Sends the request and waits for the response. Drops the connection if it breaks.
    async fn exchange(
        &self,
        node: &Node,
        connection: &Arc<Connection>,
        time_limit: Duration,
    ) -> Result<Bytes, AttemptError> {
        let client = self.client;
        let failed = |status| AttemptError::from_status(client, &node.address, status);
        let token = self.token(node, connection, time_limit).await?;
        let request = self.request(node, &token).map_err(failed)?;

        let mut grpc = tonic::client::Grpc::new(connection.channel()).max_decoding_message_size(MAX_RESPONSE_BYTES);
        let call = async {
            grpc.ready().await.map_err(|error| AttemptError::connect_failed(client, &node.address, &error))?;
            let result = grpc.unary(request, PathAndQuery::from_static(self.raw.path), BytesCodec).await;
            result.map_err(|status| match (&token, final_error(&status)) {
                (TokenDecision::Withheld, ClientError::NotSignedIn(_)) => failed(other_cluster_status(&node.address)),
                _ => failed(status),
            })
        };

        let answer = match connection.uplink() {
            Some(uplink) => Box::pin(uplink.call(self.raw.request.len(), time_limit, call)).await,
            None => timeout(time_limit, call).await.ok(),
        };
        match answer {
            Some(Ok(response)) => {
                if let Some(leader) = leader_hint(response.metadata()) {
                    client.nodes().set_leader(&leader, client.options());
                }
                Ok(response.into_inner())
            }
            Some(Err(failure)) => {
                if !failure.has_server_reason() && failure.kind != FailureKind::Final {
                    node.drop_connection(connection);
                }
                Err(failure)
            }
            None => {
                if self.lane() == Lane::Calls && self.raw.request.len() < LARGE_REQUEST_BYTES {
                    Arc::clone(connection).check_later();
                } else {
                    // The request may still be clogging the connection.
                    node.drop_connection(connection);
                }
                Err(AttemptError::no_response(&node.address, self.started.elapsed()))
            }
        }
    }

    /// Decides whether the node may get the call and the token, for which it may have to be asked.
    async fn token(
        &self,
        node: &Node,
        connection: &Arc<Connection>,
        time_limit: Duration,
    ) -> Result<TokenDecision, AttemptError> {
        let client = self.client;
        let decide = async {
            if let Err(status) = client.check_release(node, connection).await {
                return Err(AttemptError::from_status(client, &node.address, status));
            }
            client.token_for(connection).await.map_err(|status| {
                node.drop_connection(connection);
                AttemptError::not_sent(&node.address, &status_message(&status))
            })
        };

        let Ok(decision) = timeout(time_limit, Box::pin(decide)).await else {
            Arc::clone(connection).check_later();
            return Err(AttemptError::not_sent(&node.address, "no connection in time"));
        };
        decision
    }

    /// Builds the request with its metadata.
    fn request(&self, node: &Node, token: &TokenDecision) -> Result<Request<Bytes>, Status> {
        let raw = self.raw;
        let options = self.client.options();
        let mut request = Request::new(raw.request.clone());
        let metadata = request.metadata_mut();

        match token {
            TokenDecision::Allowed(token) => attach_token(metadata, token.as_ref())?,
            // Don't send a write to a cluster other than the one it was meant for.
            TokenDecision::Withheld if raw.kind == Kind::Keyed => return Err(other_cluster_status(&node.address)),
            TokenDecision::Withheld => {}
        }
        if let Some(operator) = &options.operator {
            operator.sign(raw.path, &raw.request, metadata);
        }
        if let Some(pass) = &options.gate_pass {
            // If the ssh gate's pass isn't a valid header value, send an empty pass, which the cluster rejects. Omitting
            // the header instead would let an ssh guest sign in with full rights.
            let mut pass = MetadataValue::try_from(pass.expose()).unwrap_or_else(|_| MetadataValue::from_static(""));
            pass.set_sensitive(true);
            metadata.insert(lectern_rpc::gate::PASS, pass);
        }

        if let Some(key) = self.key {
            metadata.insert("idempotency-key", key.clone());
        }
        if let Some(known) = contract::header(raw.path).and_then(|known| MetadataValue::try_from(known).ok()) {
            metadata.insert(contract::HEADER, known);
        }
        Ok(request)
    }

    fn lane(&self) -> Lane {
        // An open app's calls wait for pings instead, and a hedged call has no time for a handshake.
        let is_large =
            self.raw.request.len() >= UPLOAD_BYTES && !self.client.stays_open() && !hedge::is_hedged(self.raw);
        let is_chunk = self.raw.path == v1::PutChunkRequest::PATH;
        if is_large || is_chunk || self.raw.is_bare { Lane::Uploads } else { Lane::Calls }
    }

    fn stays_with_its_node(&self) -> bool {
        self.client.stays_open() && self.lane() == Lane::Calls
    }

    fn waits_for_pings(&self) -> bool {
        self.stays_with_its_node() || BULK_CALLS.contains(&self.raw.path)
    }

    /// Returns how long the attempt may wait for its answer. This grows with each attempt, so that a slow cluster isn't
    /// sent the same call over and over.
    fn time_limit(&self) -> Duration {
        if self.raw.kind == Kind::Secret || self.waits_for_pings() {
            return self.time_left();
        }
        self.time_left().min(self.client.options().attempt_timeout * timeout_factor(self.raw.path, self.number))
    }

    pub(crate) fn time_left(&self) -> Duration {
        self.deadline.saturating_duration_since(Instant::now())
    }
}

/// Returns the factor by which to multiply the configured timeout for this attempt.
fn timeout_factor(path: &str, attempt: u32) -> u32 {
    // Drawing a PDF page can take seconds. An early retry would only make another node start the same work.
    // The leader paces chunks, so one waits for those before it. An early retry would send it again.
    let extra_doublings = match path {
        v1::RenderPageRequest::PATH => 3,
        v1::PutChunkRequest::PATH => 2,
        _ => 0,
    };
    doubled(attempt + extra_doublings)
}

pub(crate) fn record_response(client: &Client, node: &Node) {
    client.nodes().record_response_from(&node.address);
    let leader = client.nodes().leader();
    client.update_link(|link| link.up(&node.address, leader.as_deref()));
}

/// Adds the token, if there is one, to a call's `authorization` header.
pub(crate) fn attach_token(metadata: &mut MetadataMap, token: Option<&Secret>) -> Result<(), Status> {
    let Some(token) = token else { return Ok(()) };
    if token.expose().len() > MAX_TOKEN_BYTES {
        return Err(Status::unauthenticated("this token is too long to be valid; sign in again"));
    }
    let mut value = MetadataValue::try_from(format!("Bearer {}", token.expose()))
        .map_err(|_| Status::unauthenticated("the token contains invalid characters; sign in again"))?;
    value.set_sensitive(true);
    metadata.insert("authorization", value);
    Ok(())
}

pub(crate) fn leader_hint(metadata: &MetadataMap) -> Option<String> {
    metadata.get(LEADER_HEADER)?.to_str().ok().filter(|leader| !leader.is_empty()).map(Into::into)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_rendering_starts_with_longer_timeout() {
        let factors = |path| [0, 1, 9].map(|attempt| timeout_factor(path, attempt));
        assert_eq!(factors(v1::WhoAmIRequest::PATH), [1, 2, 16]);
        assert_eq!(factors(v1::RenderPageRequest::PATH), [8, 16, 16]);
    }
}
