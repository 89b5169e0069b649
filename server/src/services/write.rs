//! The write path. Any node accepts a write, and the leader proposes it.
//!
//! 1. `route` identifies the caller, and finds out who leads.
//! 2. A follower forwards the call (`forward.rs`). During an election, it holds the call (`hold.rs`).
//! 3. The leader turns the request into a command, proposes it, and waits until it is applied.
//!
//! Every response and error names the leader, so that a client can call it directly next time.

use std::time::Duration;

use bytes::Bytes;
use lectern_lms::phrases;
use lectern_proto::COMMAND_VERSION;
use lectern_proto::internal::v1::{Command, command::Body, outcome};
use lectern_proto::v1::StartQuizAttemptRequest;
use lectern_rpc::{Call, Kind, Method, encode};
use prost::Message;
use tonic::{Request, Response, Status};

use super::dispatch::split;
use super::hold::{self, Delivery, Held};
use super::metadata::{self, Caller};
use super::sign_in::secrets;
use super::{Api, errors};
use crate::node::Contact;

/// How long to wait for a proposal to be applied.
const DEADLINE: Duration = Duration::from_secs(15);

/// Where a write is handled.
enum Route {
    /// This node is the leader. It may have sent the write to an earlier one.
    Here(Box<Caller>, Delivery),
    /// The leader has handled the write, and sent this response.
    Forwarded(Bytes),
}

impl Api {
    /// Handles a write on any node.
    ///
    /// A follower forwards the request to the leader, which turns it into a command with `to_command` and proposes it.
    pub(super) async fn write<Q: Call>(
        &self,
        request: Request<Q>,
        to_command: impl FnOnce(Q) -> Body,
    ) -> Result<Response<Q::Response>, Status> {
        let (head, message) = split(request);
        let response = Box::pin(self.write_encoded(Q::METHOD, &head, encode(&message), to_command(message))).await?;

        let (metadata, encoded, extensions) = response.into_parts();
        Ok(Response::from_parts(metadata, decode_response(encoded)?, extensions))
    }

    /// Does the work of [`Self::write`] on encoded messages.
    pub(super) async fn write_encoded(
        &self,
        method: Method,
        head: &Request<()>,
        request: Bytes,
        command: Body,
    ) -> Result<Response<Bytes>, Status> {
        let result = match self.route(method, head, &|| request.clone()).await {
            Ok(Route::Here(caller, delivery)) => {
                let result = self.write_encoded_here(&caller, method, request, command).await;
                result.map_err(|error| delivery.correct(error))
            }
            Ok(Route::Forwarded(response)) => Ok(response),
            Err(status) => Err(status),
        };
        with_leader_address(result, self.node.leader().as_ref())
    }

    /// Handles a write on the leader.
    pub(super) async fn write_here<Q: Call>(
        &self,
        caller: &Caller,
        request: Q,
        to_command: impl FnOnce(Q) -> Body,
    ) -> Result<Q::Response, Status> {
        decode_response(self.write_encoded_here(caller, Q::METHOD, encode(&request), to_command(request)).await?)
    }

    async fn write_encoded_here(
        &self,
        caller: &Caller,
        method: Method,
        request: Bytes,
        command: Body,
    ) -> Result<Bytes, Status> {
        let _quota_slot = self.reserve_for_write(caller, request.len()).await?;
        let (key, hash) = match method.kind {
            Kind::Keyed => (caller.idempotency_key.clone(), request_hash(method, &request)),
            Kind::Read | Kind::Repeatable | Kind::Secret | Kind::Code => (String::new(), Vec::new()),
        };
        // The quota counts one copy of the request, which is the one in the command.
        drop(request);

        let outcome = self.propose_raw(caller, key, hash, command).await.map(Bytes::from);
        if outcome.is_ok() {
            self.note_use(&caller.token_id);
        }
        outcome
    }

    /// Runs `handler` if this node is the leader. Otherwise, forwards the call to the leader.
    pub(super) async fn at_leader<Q, F>(&self, request: Request<Q>, handler: F) -> Result<Response<Q::Response>, Status>
    where
        Q: Call,
        F: AsyncFnOnce(Caller, Q) -> Result<Q::Response, Status>,
    {
        let (head, message) = split(request);
        let route = self.route(Q::METHOD, &head, &|| encode(&message)).await;
        let result = match route {
            Ok(Route::Here(caller, delivery)) => handler(*caller, message).await.map_err(|it| delivery.correct(it)),
            Ok(Route::Forwarded(response)) => Q::Response::decode(response).map_err(|_| errors::outcome_unknown()),
            Err(status) => Err(status),
        };
        with_leader_address(result, self.node.leader().as_ref())
    }

    /// Identifies the caller, and forwards the call unless this node is the leader. `encode_request` is called only if
    /// the bytes are needed, so that the leader doesn't copy file chunks.
    async fn route(
        &self,
        method: Method,
        head: &Request<()>,
        encode_request: &(dyn Fn() -> Bytes + Sync),
    ) -> Result<Route, Status> {
        let mut caller = self.identify(method, head, encode_request)?;

        let mut delivery = Delivery::NotApplied;
        if !self.node.leads() {
            // The node that the client called will find the next leader.
            if caller.forwarded {
                return Err(errors::no_leader());
            }
            match Box::pin(self.forward(method, head, &caller, encode_request())).await? {
                Held::Answered(response) => return Ok(Route::Forwarded(response)),
                Held::Elected(earlier) => delivery = earlier,
            }
        }

        if checks_secret(method) {
            let checked = self.apply_gate_pass(&mut caller, head.metadata()).await;
            checked.map_err(|error| delivery.correct(error))?;
        }
        Ok(Route::Here(Box::new(caller), delivery))
    }

    /// Reads the caller from a write's metadata.
    fn identify(
        &self,
        method: Method,
        head: &Request<()>,
        encode_request: &dyn Fn() -> Bytes,
    ) -> Result<Caller, Status> {
        let mut caller = Caller::of(head)?;
        caller.require_key(method.kind)?;
        caller.unknown_fields = metadata::unknown_fields(method, head.metadata())?;

        // A forwarded call comes from a node, which vouches for the client's address.
        if checks_secret(method)
            && caller.forwarded
            && self.is_trusted_peer(head)
            && let Some(signed) = metadata::signed_address(head.metadata())
        {
            let verified = self.forwarding_key.verify(method, &encode_request(), &signed, &self.node.proof_clocks_ms());
            caller.address = verified.or(caller.address);
        }
        Ok(caller)
    }

    /// Forwards a write to the leader. If the write may be repeated, holds it during an election.
    async fn forward(
        &self,
        method: Method,
        head: &Request<()>,
        caller: &Caller,
        request: Bytes,
    ) -> Result<Held, Status> {
        // No election will end this, so the client should try another node at once.
        if self.node.is_leader_unreachable() {
            return Err(errors::leader_unreachable());
        }

        let send = || self.send_to_leader(method, head, caller, request.clone());
        // If the leader has been gone for long, this is no ordinary election, and the client should try elsewhere.
        if !hold::may_hold(method) || !self.node.expects_leader() {
            return send().await.map(Held::Answered);
        }
        self.held_calls.forward(self.node.node_id(), self.node.watch_leadership(), request.len(), send).await
    }

    async fn send_to_leader(
        &self,
        method: Method,
        head: &Request<()>,
        caller: &Caller,
        request: Bytes,
    ) -> Result<Bytes, Status> {
        let leader = self.node.leader().filter(|leader| !leader.is_self && !leader.client_address.is_empty());
        let leader = leader.ok_or_else(errors::no_leader)?;

        let mut signed = None;
        if checks_secret(method)
            && let Some(address) = caller.address
        {
            signed = Some(self.forwarding_key.sign(method, &request, address, self.node.cluster_clock_ms()));
        }
        self.forwarder.call_encoded(&leader, method, head.metadata(), request, signed).await
    }

    /// Returns true if the connection may come from a node of this cluster. Only then is a forwarded address trusted.
    pub(super) fn is_trusted_peer<Q>(&self, request: &Request<Q>) -> bool {
        let has_left = |node| self.node.members().has_left(node);
        metadata::is_trusted_peer(request, self.node.tls().is_some(), has_left)
    }

    /// Proposes a command, waits until it is applied, and decodes the response. The command has no idempotency key, so
    /// its response is never stored, and it may create or check a secret.
    pub(super) async fn propose<R: Message + Default>(&self, caller: &Caller, body: Body) -> Result<R, Status> {
        let response = self.propose_raw(caller, String::new(), Vec::new(), body).await?;
        decode_response(response.into())
    }

    /// Proposes a command, waits until it is applied, and returns the encoded response.
    async fn propose_raw(
        &self,
        caller: &Caller,
        idempotency_key: String,
        request_hash: Vec<u8>,
        body: Body,
    ) -> Result<Vec<u8>, Status> {
        let command = Command {
            version: COMMAND_VERSION,
            token_id: caller.token_id.clone(),
            idempotency_key,
            request_hash,
            id_seed: secrets::new_id_seed(self.node.id_ms()).map_err(|error| errors::internal(&error.to_string()))?,
            // The file service has already verified the chunk.
            chunk_is_checked: matches!(body, Body::PutChunk(_)),
            gate: caller.gate.clone(),
            unknown_fields: caller.unknown_fields.clone(),
            body: Some(body),
            ..Command::default()
        };
        let proposed = tokio::time::timeout(DEADLINE, self.node.propose(command)).await;
        let outcome = proposed.map_err(|_| errors::outcome_unknown())?.map_err(|error| errors::from_node(&error))?;
        match outcome.result {
            Some(outcome::Result::Response(response)) => Ok(phrases::append_import_rows(response, &outcome.rows)),
            Some(outcome::Result::Refusal(refusal)) => Err(errors::from_refusal(refusal)),
            None => Err(errors::internal("a command had no outcome")),
        }
    }
}

/// Returns true if the method checks a password or a code. The leader then needs the client's address, to throttle guesses.
fn checks_secret(method: Method) -> bool {
    matches!(method.kind, Kind::Secret | Kind::Code) || method == StartQuizAttemptRequest::METHOD
}

fn decode_response<R: Message + Default>(encoded: Bytes) -> Result<R, Status> {
    R::decode(encoded).map_err(|_| errors::internal("a command's response does not decode"))
}

/// Hashes the method and request with BLAKE3. The hash is used to refuse a different request that reuses an idempotency
/// key.
fn request_hash(method: Method, request: &[u8]) -> Vec<u8> {
    let mut hasher = blake3::Hasher::new();
    hasher.update(method.path.as_bytes());
    hasher.update(request);
    hasher.finalize().as_bytes().to_vec()
}

/// Adds the leader's address to the metadata of the response or error.
fn with_leader_address<R>(result: Result<R, Status>, leader: Option<&Contact>) -> Result<Response<R>, Status> {
    let address = leader.filter(|leader| !leader.client_address.is_empty());
    let address = address.and_then(|leader| metadata::value(&leader.client_address));
    match result {
        Ok(response) => {
            let mut response = Response::new(response);
            if let Some(address) = address {
                response.metadata_mut().insert(metadata::LEADER, address);
            }
            Ok(response)
        }
        Err(mut status) => {
            if let Some(address) = address {
                status.metadata_mut().insert(metadata::LEADER, address);
            }
            Err(status)
        }
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1;

    use super::*;

    fn hash<Q: Call>(request: &Q) -> Vec<u8> {
        request_hash(Q::METHOD, &encode(request))
    }

    #[test]
    fn hash_depends_on_method_and_request() {
        let one = v1::DeleteMaterialRequest { course: "cs101".into(), material: "a".into() };
        let other = v1::DeleteMaterialRequest { course: "cs101".into(), material: "b".into() };
        let other_method = v1::DeleteAnnouncementRequest { course: "cs101".into(), announcement_id: "a".into() };
        assert_eq!(hash(&one), hash(&one.clone()));
        assert_ne!(hash(&one), hash(&other));
        assert_ne!(hash(&one), hash(&other_method));
    }

    #[test]
    fn responses_and_errors_include_leader_address() {
        let leader = Contact { node_id: 2, client_address: "127.0.0.2:7000".into(), is_self: false };
        let response = with_leader_address(Ok(()), Some(&leader)).unwrap();
        assert_eq!(response.metadata().get(metadata::LEADER).unwrap(), "127.0.0.2:7000");
        let status = with_leader_address::<()>(Err(errors::no_leader()), Some(&leader)).unwrap_err();
        assert_eq!(status.metadata().get(metadata::LEADER).unwrap(), "127.0.0.2:7000");
    }
}
