//! A test cluster in one process, whose nodes can join, leave and fail. The nodes use real disks, sockets and services.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use lectern_proto::v1::{CreateJoinTokenRequest, MemberStanding, Membership, TransferLeaderRequest};
use lectern_raft::Identity;
use lectern_rpc::Call;
use lectern_rpc::proof::{self, Prover};
use lectern_server::config::Config;
use lectern_server::init::{self, Genesis, GenesisMember};
use lectern_server::join::{self, Invitation, JoinError};
use lectern_server::node::{self, Node, Running};
use lectern_server::services::{self, ServeOptions};
use tempfile::TempDir;
use tokio::net::TcpListener;
use tokio::runtime::Runtime;
use tokio::sync::oneshot;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::Endpoint;
use tonic::{Code, Request, Status};
use tonic_prost::ProstCodec;

use crate::eventually;
use crate::loopback::Net;

/// A machine that may run a node.
struct Machine {
    client: SocketAddr,
    peer: SocketAddr,
    node: Option<RunningNode>,
}

/// A node with its own runtime, so that all of its tasks can be stopped together.
struct RunningNode {
    runtime: Runtime,
    running: Running,
    stop: oneshot::Sender<()>,
}

impl RunningNode {
    fn stop(self) {
        let Self { runtime, running, stop } = self;
        let _gone = stop.send(());
        let stopped = runtime.block_on(running.shutdown());
        runtime.shutdown_timeout(Duration::from_secs(5));
        stopped.unwrap();
    }
}

/// A set of simulated machines, numbered from 1.
pub struct Lab {
    dir: TempDir,
    machines: Vec<Machine>,
    runtime: Runtime,
}

impl Drop for Lab {
    /// Stops the nodes before their data directories are deleted. Otherwise the nodes would report a damaged disk.
    fn drop(&mut self) {
        self.machines.iter_mut().filter_map(|machine| machine.node.take()).for_each(RunningNode::stop);
    }
}

impl Lab {
    /// Creates the machines and starts a cluster on the first `founders` of them.
    pub fn new(machines: usize, founders: usize) -> Self {
        let net = Net::next();
        let machine =
            |machine| Machine { client: net.address(machine, 7600), peer: net.address(machine, 7601), node: None };
        let machines = (1..=machines).map(machine).collect();
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build().unwrap();
        let mut lab = Self { dir: tempfile::tempdir().unwrap(), machines, runtime };
        let members = lab.machines[..founders].iter().zip(1..).map(|(machine, node)| GenesisMember {
            node,
            peer_address: machine.peer.to_string(),
            client_address: machine.client.to_string(),
        });
        let (genesis, _) = Genesis::new(members.collect(), "admin").unwrap();
        for machine in 1..=founders {
            init::bootstrap_node(&genesis, machine as u64, &lab.data_dir(machine)).unwrap();
        }
        (1..=founders).for_each(|machine| lab.start(machine));
        lab
    }

    pub fn data_dir(&self, machine: usize) -> PathBuf {
        self.dir.path().join(format!("machine{machine}"))
    }

    pub fn client_address(&self, machine: usize) -> String {
        self.machines[machine - 1].client.to_string()
    }

    pub fn config(&self, machine: usize) -> Config {
        let Machine { client, peer, .. } = &self.machines[machine - 1];
        toml::from_str(&format!(
            "data_dir = \"{}\"\nclient_listen = \"{client}\"\npeer_listen = \"{peer}\"\n[membership]\nsettle_ms = 200\n\
             ready_ms = 300\ndegraded_ms = 1000\nreplace_ms = 600000\nforget_ms = 600000\nretry_ms = 300\n",
            self.data_dir(machine).display(),
        ))
        .unwrap()
    }

    pub fn start(&mut self, machine: usize) {
        let config = self.config(machine);
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build().unwrap();
        let (stop, stopped) = oneshot::channel::<()>();
        let Machine { client, peer, .. } = self.machines[machine - 1];
        let running = runtime.block_on(async {
            let running = node::start(&config, TcpListener::bind(peer).await.unwrap()).unwrap();
            let clients = TcpListener::bind(client).await.unwrap();
            let options = ServeOptions::new(config.data_dir.join("scratch"));
            tokio::spawn(services::serve(running.node(), options, clients, async move {
                let _stopped = stopped.await;
            }));
            running
        });
        self.machines[machine - 1].node = Some(RunningNode { runtime, running, stop });
    }

    pub fn stop(&mut self, machine: usize) {
        let node = self.machines[machine - 1].node.take().expect("it runs");
        node.runtime.block_on(node.running.hand_over());
        node.stop();
    }

    pub fn node(&self, machine: usize) -> Node {
        self.machines[machine - 1].node.as_ref().expect("it runs").running.node()
    }

    pub fn running(&self) -> Vec<usize> {
        (1..=self.machines.len()).filter(|machine| self.machines[machine - 1].node.is_some()).collect()
    }

    /// Waits for a leader that accepts operator calls, and returns its machine number.
    pub fn leader(&self) -> usize {
        eventually("a leader that takes operators' calls", || {
            let leads = |machine: &usize| self.node(*machine).leader().is_some_and(|leader| leader.is_self);
            let leader = self.running().into_iter().find(leads)?;
            self.operator_call(leader, lectern_proto::v1::ListJoinTokensRequest {}).is_ok().then_some(leader)
        })
    }

    /// Asks for a transfer of leadership until `machine` leads. Its node must have the machine's number.
    pub fn make_leader(&self, machine: usize) {
        eventually(&format!("node {machine} to lead"), || {
            let _leads_already =
                self.operator_call(1, TransferLeaderRequest { node_id: machine as u64, only_ask: false });
            (self.leader() == machine).then_some(())
        });
    }

    /// Returns the members as the leader sees them.
    pub fn membership(&self) -> Option<Membership> {
        let view_of = |machine: usize| self.node(machine).status().membership;
        self.running().into_iter().filter_map(view_of).find(|membership| membership.seen_by_leader)
    }

    /// Waits until the cluster consists of exactly the given voters and learners.
    pub fn await_members(&self, voters: &[u64], learners: &[u64]) {
        eventually(&format!("voters {voters:?} and learners {learners:?}"), || {
            let membership = self.membership()?;
            let ids_with_status = |wanted: MemberStanding| -> Vec<u64> {
                let matching = membership.members.iter().filter(|member| member.standing() == wanted);
                matching.map(|member| member.node_id).collect()
            };
            let all = membership.members.len() == voters.len() + learners.len();
            let as_wanted = ids_with_status(MemberStanding::Voter) == voters
                && ids_with_status(MemberStanding::Learner) == learners;
            (all && as_wanted && !membership.joint).then_some(())
        });
    }

    /// Creates a join token that can be used `uses` times.
    pub fn token(&self, uses: u32) -> String {
        let leader = self.leader();
        self.operator_call(leader, CreateJoinTokenRequest { uses, ..CreateJoinTokenRequest::default() }).unwrap().token
    }

    /// Makes a machine with an empty data directory join the cluster. The machine contacts the running nodes.
    pub fn join(&self, machine: usize, token: &str) -> Result<Identity, JoinError> {
        let contacts = self.running().into_iter().map(|running| self.client_address(running)).collect();
        let invitation = Invitation { token: token.into(), contacts };
        self.runtime.block_on(join::join(&self.config(machine), &invitation))
    }

    /// Sends a request to a machine as an operator, using the operator key in that machine's data directory.
    pub fn operator_call<Q: Call>(&self, machine: usize, request: Q) -> Result<Q::Response, Status> {
        let key = std::fs::read_to_string(self.data_dir(machine).join(proof::OPERATOR_KEY_FILE)).unwrap();
        self.call(machine, Some(&Prover::from_hex(&key).unwrap()), request)
    }

    /// Like [`Lab::operator_call`], but retries until a leader is available.
    pub fn operator_call_with_retry<Q: Call>(&self, machine: usize, request: &Q) -> Result<Q::Response, Status> {
        eventually("an answer of the leader", || match self.operator_call(machine, request.clone()) {
            Err(status) if status.code() == Code::Unavailable => None,
            answer => Some(answer),
        })
    }

    /// Sends a request to a machine. With a `prover`, the request is signed as the operator `ada`.
    pub fn call<Q: Call>(&self, machine: usize, prover: Option<&Prover>, message: Q) -> Result<Q::Response, Status> {
        let now_ms = self.node(machine).now_ms();
        let mut request = Request::new(message);
        if let Some(prover) = prover {
            let proof = prover.prove(request.get_ref(), &proof::operator_subject("ada"), now_ms);
            request.metadata_mut().insert(proof::OPERATOR, "ada".parse().unwrap());
            request.metadata_mut().insert(proof::OPERATOR_PROOF, proof.parse().unwrap());
        }
        let endpoint = Endpoint::from_shared(format!("http://{}", self.client_address(machine))).unwrap();
        self.runtime.block_on(async {
            let channel = endpoint.connect().await.map_err(|error| Status::unavailable(error.to_string()))?;
            let mut grpc = Grpc::new(channel);
            grpc.ready().await.map_err(|error| Status::unavailable(error.to_string()))?;
            let codec = ProstCodec::<Q, Q::Response>::default();
            Ok(grpc.unary(request, PathAndQuery::from_static(Q::PATH), codec).await?.into_inner())
        })
    }
}
