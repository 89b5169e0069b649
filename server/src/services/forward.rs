//! Forwards calls to the leader, with the client's own token and idempotency key. The node that gets a forwarded call
//! never passes it on.

use std::collections::HashMap;
use std::error::Error;
use std::io;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use lectern_proto::v1::GetStatusRequest;
use lectern_rpc::v1::cluster_service_client::ClusterServiceClient;
use lectern_rpc::{BytesCodec, Call, Method, encode};
use prost::Message as _;
use tokio::net::TcpStream;
use tokio::sync::{Semaphore, watch};
use tokio::time::error::Elapsed;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::metadata::{MetadataMap, MetadataValue};
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, ConnectError, Request, Response, Status};
use tonic_types::StatusExt as _;

use super::client_address::SignedAddress;
use super::{errors, metadata};
use crate::node::Contact;
use crate::tls::{self, Tls};

const RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
/// How long to wait for a node's status when checking that it is reachable.
const PROBE_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a silent node's port may take to accept a connection. This allows for one lost packet.
const PORT_TIMEOUT: Duration = Duration::from_secs(2);
const KEEPALIVE: Duration = Duration::from_secs(10);
/// The maximum number of cached connections to other nodes.
const MAX_CHANNELS: usize = 16;
/// The maximum response size. This matches the limit in the client programs.
const MAX_RESPONSE_BYTES: usize = 32 << 20;
/// The maximum total size of forwarded calls that are waiting for a response, in KiB.
const MAX_IN_FLIGHT_KIB: usize = 256 << 10;
/// The memory that a call takes besides its request, in KiB.
const CALL_OVERHEAD_KIB: usize = 16;
const FORWARDED_KEYS: [&str; 7] = [
    metadata::AUTHORIZATION,
    metadata::IDEMPOTENCY_KEY,
    lectern_proto::contract::HEADER,
    "traceparent",
    lectern_rpc::gate::PASS,
    // The operator metadata is set by this node, or by an operator who has the operator key.
    lectern_rpc::proof::OPERATOR,
    lectern_rpc::proof::OPERATOR_PROOF,
];

/// A connection to a node's client address.
#[derive(Clone)]
struct Connection {
    channel: Channel,
    /// Becomes true if packets no longer get through, which ends the calls that wait.
    is_blocked: watch::Sender<bool>,
}

/// Forwards calls to other nodes' client addresses, and caches the connections.
pub struct Forwarder {
    tls: Option<Tls>,
    /// Cached connections, keyed by node ID and client address.
    channels: Mutex<HashMap<(u64, String), Connection>>,
    /// Limits the total size of calls waiting for a response. One permit is one KiB.
    in_flight: Arc<Semaphore>,
}

impl Forwarder {
    /// Creates a forwarder. If `tls` is given, it connects with the node's certificates.
    pub fn new(tls: Option<Tls>) -> Self {
        Self { tls, channels: Mutex::default(), in_flight: Arc::new(Semaphore::new(MAX_IN_FLIGHT_KIB)) }
    }

    /// Forwards a request to the leader. `client` is the signed address of the original client, if needed.
    pub async fn call<Q: Call>(
        &self,
        leader: &Contact,
        request: Request<Q>,
        client: Option<SignedAddress>,
    ) -> Result<Q::Response, Status> {
        let response =
            self.call_encoded(leader, Q::METHOD, request.metadata(), encode(request.get_ref()), client).await?;
        <Q::Response>::decode(response).map_err(|_| errors::outcome_unknown())
    }

    /// Does the work of [`Self::call`] on encoded messages.
    pub async fn call_encoded(
        &self,
        leader: &Contact,
        method: Method,
        metadata: &MetadataMap,
        request: Bytes,
        client: Option<SignedAddress>,
    ) -> Result<Bytes, Status> {
        let mut forwarded = Request::new(request);
        *forwarded.metadata_mut() = forwarded_metadata(metadata, client);
        Box::pin(self.send_detached(leader, method.path, forwarded)).await
    }

    /// Returns true if the node is reachable at its client address. A busy or slow node counts as reachable.
    ///
    /// If the port is blocked, ends the calls that wait for the node.
    pub async fn is_reachable(&self, node: &Contact) -> bool {
        let Ok(connection) = self.connection(node) else { return false };
        let mut client = ClusterServiceClient::new(connection.channel);
        let answer = tokio::select! {
            biased;
            answer = tokio::time::timeout(PROBE_TIMEOUT, client.get_status(GetStatusRequest::default())) => answer,
            () = port_is_blocked(&node.client_address) => {
                self.channels.lock().unwrap_or_else(PoisonError::into_inner).retain(|(id, _), _| *id != node.node_id);
                connection.is_blocked.send_replace(true);
                return false;
            }
        };

        match answer {
            Ok(Ok(response)) => response.into_inner().self_.is_some_and(|own| own.node_id == node.node_id),
            Ok(Err(status)) => !is_connect_failure(&status),
            Err(_) => true,
        }
    }

    /// Sends a request in a separate task, so that the request isn't cancelled if the client disconnects.
    ///
    /// If the leader resumed after a stall and found many cancelled calls, it would close the connection. All other
    /// calls on that connection would then fail.
    async fn send_detached(
        &self,
        leader: &Contact,
        path: &'static str,
        request: Request<Bytes>,
    ) -> Result<Bytes, Status> {
        let permit = Arc::clone(&self.in_flight).try_acquire_many_owned(cost_kib(request.get_ref().len()));
        let permit = permit
            .map_err(|_| errors::busy("the leader has not answered many earlier calls; try again in a moment"))?;
        let Connection { channel, is_blocked } = self.connection(leader)?;
        let mut grpc = Grpc::new(channel).max_decoding_message_size(MAX_RESPONSE_BYTES);
        let task = tokio::spawn(async move {
            let _permit = permit;
            let call = async {
                grpc.ready().await.map_err(|_| errors::no_leader())?;
                grpc.unary(request, PathAndQuery::from_static(path), BytesCodec).await.map_err(classify_error)
            };
            let mut blocked = is_blocked.subscribe();
            tokio::select! {
                biased;
                response = call => response,
                _ = blocked.wait_for(|is_blocked| *is_blocked) => Err(errors::outcome_unknown()),
            }
        });
        match tokio::time::timeout(RESPONSE_TIMEOUT, task).await {
            Ok(Ok(response)) => response.map(Response::into_inner),
            Ok(Err(_)) | Err(_) => Err(errors::outcome_unknown()),
        }
    }

    fn connection(&self, node: &Contact) -> Result<Connection, Status> {
        let key = (node.node_id, node.client_address.clone());
        let mut channels = self.channels.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(connection) = channels.get(&key) {
            return Ok(connection.clone());
        }
        let endpoint = Endpoint::from_shared(format!("http://{}", node.client_address))
            .map_err(|_| errors::internal("the leader's client address is not HOST:PORT"))?;
        let channel = endpoint
            .connect_timeout(CONNECT_TIMEOUT)
            .http2_keep_alive_interval(KEEPALIVE)
            .keep_alive_timeout(KEEPALIVE)
            // Keepalive pings detect a firewall that silently drops packets, even while no call is in flight.
            .keep_alive_while_idle(true)
            .connect_with_connector_lazy(tls::connector(self.tls.as_ref(), node.node_id));
        if channels.len() >= MAX_CHANNELS {
            channels.clear();
        }
        let connection = Connection { channel, is_blocked: watch::Sender::new(false) };
        channels.insert(key, connection.clone());
        Ok(connection)
    }
}

/// Gives a node a moment to answer, and then returns if its port accepts no connection. The kernel accepts one even
/// for a busy process, so this tells a firewall from overload.
async fn port_is_blocked(address: &str) {
    tokio::time::sleep(CONNECT_TIMEOUT).await;

    let connected = tokio::time::timeout(PORT_TIMEOUT, TcpStream::connect(address)).await;
    if connected.is_ok_and(|socket| socket.is_ok()) {
        std::future::pending::<()>().await;
    }
}

/// Returns the memory that a waiting call takes, in KiB.
pub(super) fn cost_kib(request_bytes: usize) -> u32 {
    u32::try_from(CALL_OVERHEAD_KIB + (request_bytes >> 10)).unwrap_or(u32::MAX)
}

fn forwarded_metadata(from: &MetadataMap, client: Option<SignedAddress>) -> MetadataMap {
    let mut forwarded = MetadataMap::new();
    for name in FORWARDED_KEYS {
        if let Some(value) = from.get(name) {
            forwarded.insert(name, value.clone());
        }
    }
    forwarded.insert(metadata::FORWARDED, MetadataValue::from_static("1"));
    if let Some(SignedAddress { address, proof }) = client {
        for (name, text) in [(metadata::CLIENT_ADDRESS, address), (metadata::CLIENT_ADDRESS_PROOF, proof)] {
            if let Some(value) = metadata::value(&text) {
                forwarded.insert(name, value);
            }
        }
    }
    forwarded
}

/// Converts a forwarded call's error to the status for the client.
///
/// A status with a reason came from the leader and is returned unchanged. Any other status is a transport error: either
/// the call was never sent, or its outcome is unknown.
fn classify_error(status: Status) -> Status {
    if status.get_details_error_info().is_some() {
        return status;
    }
    if is_connect_failure(&status) {
        return errors::no_leader();
    }
    // Releases with the same format run side by side, so the leader may not know the method.
    if status.code() == Code::Unimplemented { status } else { errors::outcome_unknown() }
}

/// Returns true if the call was never sent, because connecting failed.
fn is_connect_failure(status: &Status) -> bool {
    let mut cause = status.source();
    while let Some(error) = cause {
        if error.is::<ConnectError>() || is_connect_timeout(error) {
            return true;
        }
        cause = error.source();
    }
    false
}

/// Returns true if connecting took longer than [`CONNECT_TIMEOUT`]. A timeout is not a [`ConnectError`].
fn is_connect_timeout(error: &(dyn Error + 'static)) -> bool {
    let inner = error.downcast_ref::<io::Error>().and_then(io::Error::get_ref);
    matches!(inner, Some(inner) if inner.is::<Elapsed>())
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1;
    use lectern_rpc::v1::tutor_directory_service_server::{TutorDirectoryService, TutorDirectoryServiceServer};
    use tokio_stream::wrappers::TcpListenerStream;
    use tonic::transport::Server;

    use super::*;

    #[test]
    fn forwards_only_allowed_metadata() {
        let mut from = MetadataMap::new();
        for (name, text) in
            [("authorization", "Bearer x"), ("idempotency-key", "k"), ("cookie", "c"), (metadata::FORWARDED, "9")]
        {
            from.insert(name, metadata::value(text).unwrap());
        }
        let signed_address = SignedAddress { address: "192.0.2.1".into(), proof: "1.ab".into() };
        let forwarded = forwarded_metadata(&from, Some(signed_address));
        assert_eq!(forwarded.get("authorization").unwrap(), "Bearer x");
        assert_eq!(forwarded.get("idempotency-key").unwrap(), "k");
        assert_eq!(forwarded.get(metadata::FORWARDED).unwrap(), "1");
        assert_eq!(forwarded.get(metadata::CLIENT_ADDRESS).unwrap(), "192.0.2.1");
        assert_eq!(forwarded.get(metadata::CLIENT_ADDRESS_PROOF).unwrap(), "1.ab");
        assert!(forwarded.get("cookie").is_none());
    }

    #[test]
    fn only_transport_errors_become_unknown_outcome() {
        let from_leader = errors::no_leader();
        assert_eq!(classify_error(from_leader).get_details_error_info().unwrap().reason, "NO_LEADER");
        for broken in [
            Status::unavailable("broken pipe"),
            Status::out_of_range("Error, decoded message length too large"),
            Status::resource_exhausted("h2 protocol error: too many resets"),
        ] {
            assert_eq!(classify_error(broken).get_details_error_info().unwrap().reason, "OUTCOME_UNKNOWN");
        }
        assert_eq!(classify_error(Status::unimplemented("")).code(), Code::Unimplemented);
    }

    /// A fake leader that runs on a single thread.
    struct FakeLeader {
        /// `list_tutors` waits for a permit before returning its large response.
        gate: Arc<Semaphore>,
    }

    #[tonic::async_trait]
    impl TutorDirectoryService for FakeLeader {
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
            // Block the leader's only thread to simulate a stall.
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

    fn spawn_leader(gate: Arc<Semaphore>) -> Contact {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        let client_address = listener.local_addr().unwrap().to_string();
        std::thread::spawn(move || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
            runtime.block_on(async {
                let incoming = TcpListenerStream::new(tokio::net::TcpListener::from_std(listener).unwrap());
                let service = TutorDirectoryServiceServer::new(FakeLeader { gate });
                Server::builder().add_service(service).serve_with_incoming(incoming).await.unwrap();
            });
        });
        Contact { node_id: 1, client_address, is_self: false }
    }

    #[tokio::test]
    async fn response_may_exceed_request_size_limit() {
        let leader = spawn_leader(Arc::new(Semaphore::new(1)));
        let answer = Forwarder::new(None).call(&leader, Request::new(v1::ListTutorsRequest::default()), None).await;
        assert_eq!(answer.unwrap().tutors[0].address.len(), 5 << 20);
    }

    /// Clients that give up while the leader is stalled must not break the shared connection.
    #[tokio::test]
    async fn cancelled_calls_do_not_fail_other_calls() {
        let gate = Arc::new(Semaphore::new(0));
        let (leader, forwarder) = (spawn_leader(Arc::clone(&gate)), Arc::new(Forwarder::new(None)));
        let (target, sender) = (leader.clone(), Arc::clone(&forwarder));
        let slow_call =
            tokio::spawn(
                async move { sender.call(&target, Request::new(v1::ListTutorsRequest::default()), None).await },
            );
        let register = || Request::new(v1::RegisterTutorRequest::default());
        forwarder.call(&leader, register(), None).await.unwrap();
        let (target, sender) = (leader.clone(), Arc::clone(&forwarder));
        let stalling =
            tokio::spawn(
                async move { sender.call(&target, Request::new(v1::LeaveTutorRequest::default()), None).await },
            );
        tokio::time::sleep(STALL / 4).await;
        for _ in 0..100 {
            let timed_out =
                tokio::time::timeout(Duration::from_millis(2), forwarder.call(&leader, register(), None)).await;
            assert!(timed_out.is_err(), "the leader stalls");
        }
        stalling.await.unwrap().unwrap();
        gate.add_permits(1);
        assert!(slow_call.await.unwrap().is_ok());
    }

    #[tokio::test]
    async fn refused_connection_returns_no_leader() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let client_address = listener.local_addr().unwrap().to_string();
        drop(listener);
        let leader = Contact { node_id: 1, client_address, is_self: false };
        let request = Request::new(lectern_proto::v1::SignOutRequest {});
        let status = Forwarder::new(None).call(&leader, request, None).await.unwrap_err();
        assert_eq!(status.get_details_error_info().unwrap().reason, "NO_LEADER");
        assert!(!Forwarder::new(None).is_reachable(&leader).await);
    }

    /// A firewall closes no connection that is already open.
    #[tokio::test]
    async fn blocked_port_ends_waiting_calls() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let leader = Contact { node_id: 1, client_address: listener.local_addr().unwrap().to_string(), is_self: false };
        let forwarder = Forwarder::new(None);
        let block = async {
            let silent = listener.accept().await.unwrap();
            drop(listener);
            assert!(!forwarder.is_reachable(&leader).await);
            silent
        };

        let call = forwarder.call(&leader, Request::new(v1::SignOutRequest {}), None);
        let (answer, _silent) = tokio::join!(tokio::time::timeout(KEEPALIVE, call), block);

        assert_eq!(answer.unwrap().unwrap_err().get_details_error_info().unwrap().reason, "OUTCOME_UNKNOWN");
    }

    #[cfg(target_os = "linux")]
    #[tokio::test]
    async fn connect_timeout_returns_no_leader() {
        let socket = tokio::net::TcpSocket::new_v4().unwrap();
        socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
        // With a backlog of 0, the socket queues one connection and then drops further attempts, like a firewall.
        let listener = socket.listen(0).unwrap();
        let address = listener.local_addr().unwrap();
        let _first = tokio::net::TcpStream::connect(address).await.unwrap();
        let leader = Contact { node_id: 1, client_address: address.to_string(), is_self: false };
        let request = Request::new(lectern_proto::v1::SignOutRequest {});
        let status = Forwarder::new(None).call(&leader, request, None).await.unwrap_err();
        assert_eq!(status.get_details_error_info().unwrap().reason, "NO_LEADER");
        assert!(!Forwarder::new(None).is_reachable(&leader).await);
    }
}
