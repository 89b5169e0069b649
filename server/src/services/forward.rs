//! Passing a call on to the leader: once, with the caller's token and key, as the client itself would make it.

use std::collections::HashMap;
use std::error::Error;
use std::io;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use lectern_proto::v1::GetStatusRequest;
use lectern_rpc::v1::cluster_service_client::ClusterServiceClient;
use lectern_rpc::{BytesCodec, Call};
use prost::Message as _;
use tokio::sync::Semaphore;
use tokio::time::error::Elapsed;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::metadata::{MetadataMap, MetadataValue};
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, ConnectError, Request, Response, Status};
use tonic_types::StatusExt as _;

use super::client_address::Statement;
use super::{errors, metadata};
use crate::node::Contact;
use crate::tls::{self, Tls};

/// The longest time for a leader to answer.
const DEADLINE: Duration = Duration::from_secs(20);
const CONNECT_DEADLINE: Duration = Duration::from_secs(1);
/// The longest time for a node to identify itself.
const NAME_DEADLINE: Duration = Duration::from_secs(5);
const KEEPALIVE: Duration = Duration::from_secs(10);
/// Nodes to which connections are kept.
const MAX_CHANNELS: usize = 16;
/// The longest answer, as programs take it.
const MAX_ANSWER_BYTES: usize = 32 << 20;
/// KiB of calls that a leader has not answered yet …
const UNANSWERED_KIB: usize = 256 << 10;
/// … of which each takes this many beside its request.
const CALL_KIB: usize = 16;
/// The caller's metadata that is passed on.
const PASSED_ON: [&str; 6] = [
    metadata::AUTHORIZATION,
    metadata::IDEMPOTENCY_KEY,
    "traceparent",
    lectern_rpc::gate::PASS,
    // Put there by this node, or by an operator who has the key for it.
    lectern_rpc::proof::OPERATOR,
    lectern_rpc::proof::OPERATOR_PROOF,
];

/// Connections to other nodes, at their client addresses.
pub struct Forwarder {
    tls: Option<Tls>,
    /// By number and client address.
    channels: Mutex<HashMap<(u64, String), Channel>>,
    /// Room for calls without an answer.
    unanswered: Arc<Semaphore>,
}

impl Forwarder {
    /// Connecting as the node itself does, in TLS where it has certificates.
    pub fn new(tls: Option<Tls>) -> Self {
        Self { tls, channels: Mutex::default(), unanswered: Arc::new(Semaphore::new(UNANSWERED_KIB)) }
    }

    /// Makes the call at the leader's client address, with what this node states of the client's address.
    pub async fn call<Q: Call>(
        &self,
        leader: &Contact,
        request: Request<Q>,
        client: Option<Statement>,
    ) -> Result<Q::Response, Status> {
        let (metadata, _, message) = request.into_parts();
        let mut onward = Request::new(message.encode_to_vec().into());
        *onward.metadata_mut() = passed_on(&metadata, client);
        let answer = Box::pin(self.carry(leader, Q::PATH, onward)).await?;
        <Q::Response>::decode(answer).map_err(|_| errors::outcome_unknown())
    }

    /// Returns whether a node is at its client address. One that is busy, or slow to answer, is there.
    pub async fn finds(&self, node: &Contact) -> bool {
        let Ok(channel) = self.channel(node) else { return false };
        let mut there = ClusterServiceClient::new(channel);
        match tokio::time::timeout(NAME_DEADLINE, there.get_status(GetStatusRequest {})).await {
            Ok(Ok(answer)) => answer.into_inner().self_.is_some_and(|own| own.node_id == node.node_id),
            Ok(Err(status)) => !was_never_made(&status),
            Err(_) => true,
        }
    }

    /// Makes the call in a task of its own. Where its caller leaves, it is not taken back: a leader that finds many calls
    /// taken back after a stall would end the connection, and with it all other calls.
    async fn carry(&self, leader: &Contact, path: &'static str, request: Request<Bytes>) -> Result<Bytes, Status> {
        let kib = u32::try_from(CALL_KIB + (request.get_ref().len() >> 10)).unwrap_or(u32::MAX);
        let room = Arc::clone(&self.unanswered).try_acquire_many_owned(kib);
        let room =
            room.map_err(|_| errors::busy("the leader has not answered many earlier calls; try again in a moment"))?;
        let mut grpc = Grpc::new(self.channel(leader)?).max_decoding_message_size(MAX_ANSWER_BYTES);
        let making = tokio::spawn(async move {
            let _room = room;
            grpc.ready().await.map_err(|_| errors::no_leader())?;
            grpc.unary(request, PathAndQuery::from_static(path), BytesCodec).await.map_err(judge)
        });
        match tokio::time::timeout(DEADLINE, making).await {
            Ok(Ok(answer)) => answer.map(Response::into_inner),
            Ok(Err(_)) | Err(_) => Err(errors::outcome_unknown()),
        }
    }

    fn channel(&self, node: &Contact) -> Result<Channel, Status> {
        let key = (node.node_id, node.client_address.clone());
        let mut channels = self.channels.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(channel) = channels.get(&key) {
            return Ok(channel.clone());
        }
        let endpoint = Endpoint::from_shared(format!("http://{}", node.client_address))
            .map_err(|_| errors::internal("the leader's client address is not HOST:PORT"))?;
        let channel = endpoint
            .connect_timeout(CONNECT_DEADLINE)
            .http2_keep_alive_interval(KEEPALIVE)
            .keep_alive_timeout(KEEPALIVE)
            // A firewall that drops packets silently is noticed even while no call waits.
            .keep_alive_while_idle(true)
            .connect_with_connector_lazy(tls::connector(self.tls.as_ref(), node.node_id));
        if channels.len() >= MAX_CHANNELS {
            channels.clear();
        }
        channels.insert(key, channel.clone());
        Ok(channel)
    }
}

fn passed_on(from: &MetadataMap, client: Option<Statement>) -> MetadataMap {
    let mut onward = MetadataMap::new();
    for name in PASSED_ON {
        if let Some(value) = from.get(name) {
            onward.insert(name, value.clone());
        }
    }
    // The leader sees this node's user agent, so the client's contract must be explicit.
    if let Some(known) = metadata::contract_header(from).and_then(metadata::value) {
        onward.insert(lectern_proto::contract::HEADER, known);
    }
    onward.insert(metadata::FORWARDED, MetadataValue::from_static("1"));
    if let Some(Statement { address, proof }) = client {
        for (name, text) in [(metadata::CLIENT_ADDRESS, address), (metadata::CLIENT_ADDRESS_PROOF, proof)] {
            if let Some(value) = metadata::value(&text) {
                onward.insert(name, value);
            }
        }
    }
    onward
}

/// Decides what a failed forwarded call means. A status with a reason is the leader's own answer and stays. Any other
/// comes from the connection: the call was never made, or its outcome is unknown.
fn judge(status: Status) -> Status {
    if status.get_details_error_info().is_some() {
        return status;
    }
    if was_never_made(&status) {
        return errors::no_leader();
    }
    // A leader of an earlier release may not know the method.
    if status.code() == Code::Unimplemented { status } else { errors::outcome_unknown() }
}

/// There was no connection to make a call on.
fn was_never_made(status: &Status) -> bool {
    let mut cause = status.source();
    while let Some(error) = cause {
        if error.is::<ConnectError>() || was_awaited_in_vain(error) {
            return true;
        }
        cause = error.source();
    }
    false
}

/// There was no connection within [`CONNECT_DEADLINE`]: that is no [`ConnectError`].
fn was_awaited_in_vain(error: &(dyn Error + 'static)) -> bool {
    let within = error.downcast_ref::<io::Error>().and_then(io::Error::get_ref);
    matches!(within, Some(within) if within.is::<Elapsed>())
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1;
    use lectern_rpc::v1::tutor_directory_service_server::{TutorDirectoryService, TutorDirectoryServiceServer};
    use tokio_stream::wrappers::TcpListenerStream;
    use tonic::transport::Server;

    use super::*;

    #[test]
    fn the_token_and_the_key_go_along_and_little_else() {
        let mut from = MetadataMap::new();
        for (name, text) in
            [("authorization", "Bearer x"), ("idempotency-key", "k"), ("cookie", "c"), (metadata::FORWARDED, "9")]
        {
            from.insert(name, metadata::value(text).unwrap());
        }
        let stated = Statement { address: "192.0.2.1".into(), proof: "1.ab".into() };
        let onward = passed_on(&from, Some(stated));
        assert_eq!(onward.get("authorization").unwrap(), "Bearer x");
        assert_eq!(onward.get("idempotency-key").unwrap(), "k");
        assert_eq!(onward.get(metadata::FORWARDED).unwrap(), "1");
        assert_eq!(onward.get(metadata::CLIENT_ADDRESS).unwrap(), "192.0.2.1");
        assert_eq!(onward.get(metadata::CLIENT_ADDRESS_PROOF).unwrap(), "1.ab");
        assert!(onward.get("cookie").is_none());
    }

    #[test]
    fn a_leaders_own_answer_stands_and_a_broken_connection_is_an_unknown_outcome() {
        let own = errors::no_leader();
        assert_eq!(judge(own).get_details_error_info().unwrap().reason, "NO_LEADER");
        for broken in [
            Status::unavailable("broken pipe"),
            Status::out_of_range("Error, decoded message length too large"),
            Status::resource_exhausted("h2 protocol error: too many resets"),
        ] {
            assert_eq!(judge(broken).get_details_error_info().unwrap().reason, "OUTCOME_UNKNOWN");
        }
        assert_eq!(judge(Status::unimplemented("")).code(), Code::Unimplemented);
    }

    /// A leader with one thread.
    struct Leader {
        /// Opens when a long answer may be given.
        gate: Arc<Semaphore>,
    }

    #[tonic::async_trait]
    impl TutorDirectoryService for Leader {
        async fn list_tutors(
            &self,
            _: Request<v1::ListTutorsRequest>,
        ) -> Result<Response<v1::ListTutorsResponse>, Status> {
            let _open = self.gate.acquire().await;
            let tutor = v1::Tutor { address: "x".repeat(5 << 20), ..v1::Tutor::default() };
            Ok(Response::new(v1::ListTutorsResponse { tutors: vec![tutor], ..v1::ListTutorsResponse::default() }))
        }

        async fn leave_tutor(
            &self,
            _: Request<v1::LeaveTutorRequest>,
        ) -> Result<Response<v1::LeaveTutorResponse>, Status> {
            // This thread has nothing else to do.
            std::thread::sleep(STALL);
            Ok(Response::new(v1::LeaveTutorResponse {}))
        }

        async fn register_tutor(
            &self,
            _: Request<v1::RegisterTutorRequest>,
        ) -> Result<Response<v1::RegisterTutorResponse>, Status> {
            Ok(Response::new(v1::RegisterTutorResponse {}))
        }

        async fn prepare_answer(
            &self,
            _: Request<v1::PrepareAnswerRequest>,
        ) -> Result<Response<v1::PrepareAnswerResponse>, Status> {
            Err(Status::unimplemented("not on this node"))
        }
    }

    const STALL: Duration = Duration::from_secs(2);

    fn lead(gate: Arc<Semaphore>) -> Contact {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        let client_address = listener.local_addr().unwrap().to_string();
        std::thread::spawn(move || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
            runtime.block_on(async {
                let incoming = TcpListenerStream::new(tokio::net::TcpListener::from_std(listener).unwrap());
                let service = TutorDirectoryServiceServer::new(Leader { gate });
                Server::builder().add_service(service).serve_with_incoming(incoming).await.unwrap();
            });
        });
        Contact { node_id: 1, client_address, is_self: false }
    }

    #[tokio::test]
    async fn an_answer_may_be_longer_than_a_request() {
        let leader = lead(Arc::new(Semaphore::new(1)));
        let answer = Forwarder::new(None).call(&leader, Request::new(v1::ListTutorsRequest::default()), None).await;
        assert_eq!(answer.unwrap().tutors[0].address.len(), 5 << 20);
    }

    #[tokio::test]
    async fn callers_that_leave_while_the_leader_stalls_end_no_other_call() {
        let gate = Arc::new(Semaphore::new(0));
        let (leader, forwarder) = (lead(Arc::clone(&gate)), Arc::new(Forwarder::new(None)));
        let (to, by) = (leader.clone(), Arc::clone(&forwarder));
        let patient =
            tokio::spawn(async move { by.call(&to, Request::new(v1::ListTutorsRequest::default()), None).await });
        let register = || Request::new(v1::RegisterTutorRequest::default());
        forwarder.call(&leader, register(), None).await.unwrap();
        let (to, by) = (leader.clone(), Arc::clone(&forwarder));
        let stalling =
            tokio::spawn(async move { by.call(&to, Request::new(v1::LeaveTutorRequest::default()), None).await });
        tokio::time::sleep(STALL / 4).await;
        for _ in 0..100 {
            let left = tokio::time::timeout(Duration::from_millis(2), forwarder.call(&leader, register(), None)).await;
            assert!(left.is_err(), "the leader stalls");
        }
        stalling.await.unwrap().unwrap();
        gate.add_permits(1);
        assert!(patient.await.unwrap().is_ok());
    }

    #[tokio::test]
    async fn where_nobody_listens_nothing_was_changed() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let client_address = listener.local_addr().unwrap().to_string();
        drop(listener);
        let leader = Contact { node_id: 1, client_address, is_self: false };
        let request = Request::new(lectern_proto::v1::SignOutRequest {});
        let status = Forwarder::new(None).call(&leader, request, None).await.unwrap_err();
        assert_eq!(status.get_details_error_info().unwrap().reason, "NO_LEADER");
        assert!(!Forwarder::new(None).finds(&leader).await);
    }

    #[cfg(target_os = "linux")]
    #[tokio::test]
    async fn where_a_firewall_drops_what_arrives_nothing_was_changed_either() {
        let socket = tokio::net::TcpSocket::new_v4().unwrap();
        socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
        // It takes one connection, and drops what asks for another.
        let listener = socket.listen(0).unwrap();
        let address = listener.local_addr().unwrap();
        let _first = tokio::net::TcpStream::connect(address).await.unwrap();
        let leader = Contact { node_id: 1, client_address: address.to_string(), is_self: false };
        let request = Request::new(lectern_proto::v1::SignOutRequest {});
        let status = Forwarder::new(None).call(&leader, request, None).await.unwrap_err();
        assert_eq!(status.get_details_error_info().unwrap().reason, "NO_LEADER");
        assert!(!Forwarder::new(None).finds(&leader).await);
    }
}
