//! Three nodes in virtual time. HTTP/2, the priorities, the shedding, the held writes and the health service are real.
//! Two queues on each node stand for its CPU time, and nothing is stored.

use std::convert::Infallible;
use std::io;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use hyper_util::rt::TokioIo;
use lectern_client::ChannelSource;
use lectern_proto::v1;
use lectern_rpc::{BytesCodec, Call as _, Kind, Method, encode};
use tokio::io::{DuplexStream, copy_bidirectional, duplex};
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, Sleep, interval, sleep, sleep_until};
use tokio_stream::StreamExt as _;
use tokio_stream::wrappers::{IntervalStream, UnboundedReceiverStream};
use tonic::metadata::MetadataMap;
use tonic::server::Grpc;
use tonic::transport::{Endpoint, Server};
use tonic::{Request, Response, Status};
use tower::{ServiceExt as _, service_fn};

use crate::limits::{Admission, Priority, Ticket};
use crate::node::Leadership;
use crate::services::cluster::health;
use crate::services::hold::{Held, HeldCalls};
use crate::services::routes::{Routes, Services};
use crate::services::{errors, priority};

/// The nodes' addresses, in the order of their ids. The first node leads at the start.
pub(super) const ADDRESSES: [&str; 3] = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
/// What a read costs its node, and what a write costs every node.
pub(super) const WORK: Duration = Duration::from_millis(10);
/// What any call costs, even a ping or one that is shed.
const RECEIVING: Duration = Duration::from_millis(1);
const HANDSHAKE: Duration = Duration::from_millis(5);
const ELECTION: Duration = Duration::from_millis(300);
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(15);
const BUFFER_BYTES: usize = 64 << 10;

/// A seeded bug, which the checks of a rush must catch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mistake {
    NothingIsShed,
    /// No ping confirms that its node serves, so the client copies every slow submission.
    SlowSubmissionsAreCopied,
    /// The apps repeat their calls after a timeout, like subcommands, and nothing is shed.
    SlowCallsAreRepeated,
}

/// Work that is done in order. It costs its time even if the caller gives up.
struct Queue(Mutex<Instant>);

impl Queue {
    fn new() -> Self {
        Self(Mutex::new(Instant::now()))
    }

    /// Adds work, and returns a future for its end.
    fn add(&self, cost: Duration) -> Sleep {
        let mut busy_until = self.0.lock().unwrap();
        *busy_until = Instant::now().max(*busy_until) + cost;
        sleep_until(*busy_until)
    }
}

struct Node {
    id: u64,
    /// Does the handshakes, and receives the calls.
    network: Queue,
    /// Runs the queries, and applies the writes.
    worker: Queue,
    admission: Admission,
    held_calls: HeldCalls,
    /// The server's ends of new connections.
    incoming: mpsc::UnboundedSender<io::Result<DuplexStream>>,
    /// The tasks that carry each connection's bytes.
    wires: Mutex<JoinSet<()>>,
    is_dead: AtomicBool,
}

pub(super) struct Cluster {
    nodes: Vec<Node>,
    leadership: watch::Sender<Leadership>,
    serving: watch::Sender<bool>,
    stopping: watch::Sender<bool>,
    mistake: Option<Mistake>,
    /// The pledges that came without their content. On a real node, each can turn one call into an upload.
    pub(super) bare_pledges: AtomicU32,
    /// The writes that the dead leader may have applied, and the next one shed. Their apps try another node.
    pub(super) unknown_outcomes: AtomicU32,
}

impl Cluster {
    pub(super) fn start(mistake: Option<Mistake>) -> Arc<Self> {
        let (senders, receivers): (Vec<_>, Vec<_>) = ADDRESSES.iter().map(|_| mpsc::unbounded_channel()).unzip();
        let node = |(id, incoming)| Node {
            id,
            network: Queue::new(),
            worker: Queue::new(),
            admission: Admission::default(),
            held_calls: HeldCalls::default(),
            incoming,
            wires: Mutex::default(),
            is_dead: AtomicBool::new(false),
        };
        let cluster = Arc::new(Self {
            nodes: (1..).zip(senders).map(node).collect(),
            leadership: watch::Sender::default(),
            serving: watch::Sender::new(false),
            stopping: watch::Sender::new(false),
            mistake,
            bare_pledges: AtomicU32::new(0),
            unknown_outcomes: AtomicU32::new(0),
        });
        cluster.set_leader(1);

        for (id, incoming) in (1..).zip(receivers) {
            let cluster = Arc::clone(&cluster);
            let routes = cluster.routes(id);
            let service = service_fn(move |request| {
                let received = cluster.node(id).network.add(RECEIVING);
                let routes = routes.clone();
                async move {
                    received.await;
                    routes.oneshot(request).await
                }
            });
            tokio::spawn(Server::builder().serve_with_incoming(service, UnboundedReceiverStream::new(incoming)));
        }
        cluster
    }

    /// Kills the first node, and elects the second.
    pub(super) async fn kill_leader(&self) {
        self.node(1).is_dead.store(true, Ordering::Relaxed);
        self.node(1).wires.lock().unwrap().abort_all();
        self.set_leader(0);

        sleep(ELECTION).await;
        self.set_leader(2);
    }

    /// Returns one app's way to the nodes. Each connection that a node accepts adds to `connections`.
    pub(super) fn channels(self: &Arc<Self>, connections: &Arc<AtomicU32>) -> ChannelSource {
        let (cluster, connections) = (Arc::clone(self), Arc::clone(connections));
        ChannelSource::new(move |address| {
            let (id, _) = (1..).zip(ADDRESSES).find(|(_, known)| *known == address).unwrap();
            let (cluster, connections) = (Arc::clone(&cluster), Arc::clone(&connections));
            let connector = service_fn(move |_| Arc::clone(&cluster).accept(id, Arc::clone(&connections)));
            Box::pin(async move { Endpoint::from_static("http://node").connect_with_connector(connector).await })
        })
    }

    async fn accept(self: Arc<Self>, id: u64, connections: Arc<AtomicU32>) -> io::Result<TokioIo<DuplexStream>> {
        let node = self.node(id);
        if node.is_dead.load(Ordering::Relaxed) {
            return Err(io::ErrorKind::ConnectionRefused.into());
        }
        connections.fetch_add(1, Ordering::Relaxed);

        let (client_end, mut near) = duplex(BUFFER_BYTES);
        let (mut far, server_end) = duplex(BUFFER_BYTES);
        node.wires.lock().unwrap().spawn(async move {
            let _closed = copy_bidirectional(&mut near, &mut far).await;
        });
        node.network.add(HANDSHAKE).await;
        node.incoming.send(Ok(server_end)).unwrap();
        Ok(TokioIo::new(client_end))
    }

    fn node(&self, id: u64) -> &Node {
        self.nodes.iter().find(|node| node.id == id).unwrap()
    }

    fn set_leader(&self, leader: u64) {
        self.leadership.send_modify(|now| *now = Leadership { term: now.term + 1, leader });
        self.serving.send_replace(leader != 0 && self.mistake != Some(Mistake::SlowSubmissionsAreCopied));
    }

    fn routes(self: &Arc<Self>, id: u64) -> Routes {
        let (health, reporting) = health::service(self.serving.subscribe(), self.stopping.subscribe());
        tokio::spawn(reporting);
        let mut services = Services::default().with(health);

        let methods = [
            v1::GetStatusRequest::METHOD,
            v1::GetHomeRequest::METHOD,
            v1::SaveDraftRequest::METHOD,
            v1::PledgeRequest::METHOD,
        ];
        for method in methods {
            let cluster = Arc::clone(self);
            let call = service_fn(move |request: Request<Bytes>| Arc::clone(&cluster).call(id, method, request));
            services.add_method(method.path, move |request| {
                let call = call.clone();
                Box::pin(async move { Ok::<_, Infallible>(Grpc::new(BytesCodec).unary(call, request).await) })
            });
        }

        let cluster = Arc::clone(self);
        let watch = service_fn(move |_: Request<Bytes>| {
            let cluster = Arc::clone(&cluster);
            let heartbeats = IntervalStream::new(interval(HEARTBEAT_INTERVAL)).map(move |_| Ok(cluster.heartbeat()));
            std::future::ready(Ok::<_, Status>(Response::new(heartbeats)))
        });
        services.add_method("/lectern.v1.WatchService/Watch", move |request| {
            let watch = watch.clone();
            Box::pin(async move { Ok::<_, Infallible>(Grpc::new(BytesCodec).server_streaming(watch, request).await) })
        });
        services.routes()
    }

    fn status(&self) -> v1::GetStatusResponse {
        let node = |(node_id, address): (u64, &str)| v1::NodeStatus {
            node_id,
            client_address: address.into(),
            ..Default::default()
        };
        let nodes = (1..).zip(ADDRESSES).map(node).collect();
        v1::GetStatusResponse { leader_id: self.leadership.borrow().leader, nodes, ..Default::default() }
    }

    fn heartbeat(&self) -> Bytes {
        let status = Some(Box::new(self.status()));
        encode(&v1::WatchEvent { index: 1, kind: v1::EventKind::Heartbeat.into(), status, ..Default::default() })
    }

    async fn call(
        self: Arc<Self>,
        id: u64,
        method: Method,
        request: Request<Bytes>,
    ) -> Result<Response<Bytes>, Status> {
        if method == v1::GetStatusRequest::METHOD {
            return Ok(Response::new(encode(&self.status())));
        }
        let bytes = request.get_ref().len();
        if method == v1::PledgeRequest::METHOD && bytes == 0 {
            self.bare_pledges.fetch_add(1, Ordering::Relaxed);
        }

        let node = self.node(id);
        let _ticket = self.admit(node, method)?;
        if method.kind == Kind::Read {
            node.worker.add(WORK).await;
            return Ok(Response::new(Bytes::new()));
        }

        let forward = || self.forward(method);
        let held = node.held_calls.forward(id, self.leadership.subscribe(), bytes, forward).await;
        if held.as_ref().is_err_and(|error| error.message() == errors::outcome_unknown().message()) {
            self.unknown_outcomes.fetch_add(1, Ordering::Relaxed);
        }
        if let Held::Elected(_) = held? {
            self.replicate(node).await?;
        }
        Ok(Response::new(Bytes::new()))
    }

    fn admit<'a>(&self, node: &'a Node, method: Method) -> Result<Ticket<'a>, Status> {
        let priority = match self.mistake {
            Some(Mistake::NothingIsShed | Mistake::SlowCallsAreRepeated) => Priority::Urgent,
            Some(Mistake::SlowSubmissionsAreCopied) | None => priority::of(method, &MetadataMap::new()),
        };
        node.admission.enter(priority, Instant::now().into_std()).map_err(|shed| errors::shed(shed.retry_after))
    }

    async fn forward(&self, method: Method) -> Result<Bytes, Status> {
        let leader = self.node(self.leadership.borrow().leader);
        leader.network.add(RECEIVING).await;

        let _ticket = self.admit(leader, method)?;
        self.replicate(leader).await?;
        Ok(Bytes::new())
    }

    /// Applies a write on all nodes, and waits for the leader.
    async fn replicate(&self, leader: &Node) -> Result<(), Status> {
        for follower in self.nodes.iter().filter(|node| node.id != leader.id) {
            drop(follower.worker.add(WORK));
        }
        leader.worker.add(WORK).await;

        if leader.is_dead.load(Ordering::Relaxed) { Err(errors::outcome_unknown()) } else { Ok(()) }
    }
}
