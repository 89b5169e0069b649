//! Runs a cluster of real server processes in a temporary directory.

mod failover;
mod membership;
mod stored;

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};

use lectern_client::{Client, ClientOptions, v1};
use lectern_demo::{Network, Server};
use serde_json::Value;

use crate::program::{ChildGuard, Person, RunResult, bin};
use crate::wait;

pub use crate::wait::TIMEOUT;
pub use membership::QUICK_MEMBERSHIP;
pub use stored::extract;

/// A value for [`Cluster::extra_config`] that sets long election timeouts, so that the leader doesn't change if the
/// machine stalls for a few seconds. Use it in tests that aren't about elections. A killed leader is still replaced as
/// quickly as usual.
pub const STEADY_LEADER: &str = "[timing]\ntick_ms = 60\nelection_ticks_min = 67\nelection_ticks_max = 134\n";

/// The timing of nodes if `LECTERN_TEST_TIMING` is `calm`. Longer ticks cost less processor time, which counts when
/// several clusters of unoptimised nodes run at once.
const CALM_TIMING: &str = "[timing]\ntick_ms = 60\nelection_ticks_min = 5\nelection_ticks_max = 10\n";

/// A cluster of server processes. Dropping it kills the nodes and deletes their data.
pub struct Cluster {
    dir: tempfile::TempDir,
    net: Network,
    /// A bound socket that reserves the loopback subnet for this cluster.
    _claim: TcpListener,
    size: u32,
    nodes: Vec<Option<Child>>,
    /// The nodes that were permanently removed from the cluster.
    removed: BTreeSet<u32>,
    people: AtomicU32,
    /// The fingerprint of the certificate authority, if the nodes have certificates.
    fingerprint: Option<String>,
    /// Environment variables as (node, name, value). They apply the next time that node starts.
    pub node_env: Vec<(u32, String, String)>,
    /// Lines added to every node's `server.toml` the next time it starts.
    pub extra_config: String,
    /// The limit on open files for nodes that are started after this field is set. If `None`, the nodes inherit this
    /// process's limit.
    pub open_files: Option<u32>,
    /// Per-node overrides for the `lectern-server` binary. They apply the next time that node starts.
    pub programs: Vec<(u32, PathBuf)>,
    /// The folder with the apps that new people run. If `None`, they run the apps that were built here.
    pub apps: Option<PathBuf>,
    /// Per-node lines added to `server.toml`, after `extra_config`.
    pub node_config: Vec<(u32, String)>,
}

impl Cluster {
    /// Creates and starts a cluster of three nodes, and waits for a leader.
    pub fn start() -> Self {
        Self::bootstrap(3).started()
    }

    /// Adds lines to every node's `server.toml`. Call this before the nodes start.
    #[must_use]
    pub fn with_config(mut self, lines: &str) -> Self {
        self.extra_config.push_str(lines);
        self
    }

    /// Returns the cluster after [`Cluster::start_all`].
    #[must_use]
    pub fn started(mut self) -> Self {
        self.start_all();
        self
    }

    /// Creates a cluster of `size` nodes without starting them.
    pub fn bootstrap(size: u32) -> Self {
        Self::bootstrap_with(size, false, None)
    }

    /// Creates a cluster of `size` nodes that use the given `lectern-server` binary. Doesn't start the nodes.
    pub fn bootstrap_with_program(size: u32, program: Option<PathBuf>) -> Self {
        Self::bootstrap_with(size, false, program)
    }

    /// Creates a cluster of `size` nodes with TLS certificates, without starting them.
    pub fn bootstrap_with_tls(size: u32) -> Self {
        Self::bootstrap_with(size, true, None)
    }

    /// Creates a cluster of `size` nodes without starting them. `program` is the `lectern-server` that creates it.
    pub fn bootstrap_with(size: u32, tls: bool, program: Option<PathBuf>) -> Self {
        let founder = program.map_or_else(server, Server);
        let dir = tempfile::tempdir().expect("a temporary folder");
        let (net, claim) = free_net();
        let mut cluster = Self::without_data(dir, net, claim, size);
        let data_dir = |node: u64| cluster.data_dir(node.try_into().expect("a small number"));
        founder
            .create_cluster(cluster.dir.path(), &cluster.net, size.into(), data_dir)
            .expect("the cluster is created");
        if tls {
            server()
                .create_certificates(cluster.dir.path(), &cluster.net, size.into())
                .expect("certificates are created");
            cluster.fingerprint = Some(cluster.newest_fingerprint());
        }
        cluster
    }

    fn without_data(dir: tempfile::TempDir, net: String, claim: TcpListener, size: u32) -> Self {
        Self {
            dir,
            net: Network(net),
            _claim: claim,
            size,
            nodes: (0..size).map(|_| None).collect(),
            removed: BTreeSet::new(),
            people: AtomicU32::new(0),
            fingerprint: None,
            node_env: Vec::new(),
            extra_config: String::new(),
            open_files: None,
            programs: Vec::new(),
            apps: None,
            node_config: Vec::new(),
        }
    }

    /// Recreates the wiped data directory of one of the initial nodes.
    pub fn reinit_node(&self, node: u32) {
        server().create_node(self.dir.path(), node.into(), &self.data_dir(node)).expect("the node is created");
    }

    /// Runs `lectern-server certs` on the cluster's CA directory, and asserts that it succeeds.
    pub fn certs(&self, args: &[&str]) -> RunResult {
        let mut certs = server().certs(self.dir.path(), args);
        RunResult::of(&mut certs).ok()
    }

    /// Returns the first administrator's one-time code.
    pub fn admin_code(&self) -> String {
        fs::read_to_string(self.path("admin-code")).expect("the cluster was created").trim().to_owned()
    }

    /// Returns the directory that holds the CA and the node certificates.
    pub fn certs_dir(&self) -> PathBuf {
        self.path("certs")
    }

    /// Returns the fingerprint of the CA that currently signs certificates.
    pub fn newest_fingerprint(&self) -> String {
        server().fingerprint(self.dir.path()).expect("the cluster has a CA")
    }

    fn tls_config(&self, node: u32) -> String {
        let dir = self.certs_dir();
        let dir = dir.display();
        format!("[tls]\ncert = \"{dir}/node-{node}.pem\"\nkey = \"{dir}/node-{node}.key\"\nca = \"{dir}/ca.pem\"\n")
    }

    /// Starts every node that isn't running, and waits until there is a leader and all initial nodes can vote.
    pub fn start_all(&mut self) {
        for node in self.remaining_nodes().collect::<Vec<_>>() {
            if !self.is_running(node) {
                self.start_node(node);
            }
        }
        self.await_leader();
        // An initial node can't vote until all other initial nodes have contacted it. Wait until every node can vote.
        // Otherwise, killing a node early would leave the remaining nodes unable to vote.
        wait::until("all initial nodes to be able to vote", TIMEOUT, || {
            let status = self.status();
            let can_vote = |node: &Value| !node["notice"].as_str().unwrap_or_default().contains("does not vote yet");
            status["nodes"].as_array()?.iter().all(can_vote).then_some(())
        });
    }

    /// Starts one node without waiting for it to be ready.
    pub fn start_node(&mut self, node: u32) {
        let config = self.write_config(node);
        self.start_node_with(node, &config);
    }

    /// Writes a node's configuration file and returns its path.
    fn write_config(&self, node: u32) -> PathBuf {
        let config = self.path(&format!("node{node}.toml"));
        let node_lines = self.node_config.iter().filter(|(of, _)| *of == node).map(|(_, lines)| lines.as_str());
        let mut text = format!(
            "data_dir = \"{}\"\n{}{}{}{}",
            self.data_dir(node).display(),
            self.net.config(node.into()),
            self.extra_config,
            node_lines.collect::<String>(),
            if self.fingerprint.is_some() { self.tls_config(node) } else { String::new() },
        );
        let is_calm = std::env::var("LECTERN_TEST_TIMING").is_ok_and(|timing| timing == "calm");
        if is_calm && !text.contains("[timing]") {
            text.push('\n');
            text.push_str(CALM_TIMING);
        }

        fs::write(&config, text).expect("the folder is writable");
        config
    }

    /// Starts one node with the given configuration file, without waiting for it to be ready.
    pub fn start_node_with(&mut self, node: u32, config: &Path) {
        let log = File::options().create(true).append(true).open(self.log_path(node)).expect("the log opens");
        let custom_program = self.programs.iter().find(|(of, _)| *of == node).map(|(_, program)| program.clone());
        let mut command = custom_program.map_or_else(server, Server).run(config);
        if let Some(count) = self.open_files {
            let mut shell = Command::new("sh");
            shell.args(["-c", &format!("ulimit -n {count} && exec \"$0\" \"$@\"")]);
            shell.arg(command.get_program()).args(command.get_args());
            shell.envs(command.get_envs().filter_map(|(name, value)| Some((name, value?))));
            command = shell;
        }
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(log);
        for (of, key, value) in &self.node_env {
            if *of == node {
                command.env(key, value);
            }
        }
        self.nodes[node as usize - 1] = Some(command.spawn().expect("lectern-server starts"));
    }

    /// Starts a server on the data directory `data`, outside the cluster. It has the addresses and the log of `node`,
    /// which must be an unused number.
    pub fn start_outsider(&self, node: u32, data: &Path) -> ChildGuard {
        let log = File::create(self.log_path(node)).expect("the log opens");
        let mut command = Command::new(bin("lectern-server"));
        command.args(["run", "--data"]).arg(data);
        command.args(["--client-listen", &self.address(node), "--peer-listen", &self.peer_address(node)]);
        ChildGuard::spawn(command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(log))
    }

    /// Kills a node with SIGKILL and waits for it to exit.
    pub fn kill(&mut self, node: u32) {
        // An instrumented server writes its profile only if it exits normally. See `scripts/lib/pgo.sh`.
        if std::env::var_os("LECTERN_TEST_TRAINING").is_some() && self.is_running(node) {
            self.terminate(node);
        }

        if let Some(mut child) = self.nodes[node as usize - 1].take() {
            child.kill().expect("the node can be killed");
            child.wait().expect("the node ends");
        }
    }

    /// Kills every node with SIGKILL.
    pub fn kill_all(&mut self) {
        (1..=self.size).for_each(|node| self.kill(node));
    }

    /// Kills a node and starts it again, without waiting for it to be ready.
    pub fn restart(&mut self, node: u32) {
        self.kill(node);
        self.start_node(node);
    }

    /// Sends SIGTERM to a node and returns its exit code.
    pub fn terminate(&mut self, node: u32) -> Option<i32> {
        let mut child = self.nodes[node as usize - 1].take().expect("the node runs");
        Self::signal_child(&child, "TERM");
        child.wait().expect("the node ends").code()
    }

    /// Sends a named signal, such as `STOP`, to a running node.
    pub fn signal(&self, node: u32, signal: &str) {
        Self::signal_child(self.nodes[node as usize - 1].as_ref().expect("the node runs"), signal);
    }

    fn signal_child(child: &Child, signal: &str) {
        let sent =
            Command::new("kill").args([&format!("-{signal}"), &child.id().to_string()]).status().expect("kill runs");
        assert!(sent.success(), "kill -{signal} failed");
    }

    /// Returns true if the node's process is running.
    pub fn is_running(&mut self, node: u32) -> bool {
        self.nodes[node as usize - 1].as_mut().is_some_and(|child| matches!(child.try_wait(), Ok(None)))
    }

    /// Returns a node's process ID, or `None` if the node is stopped.
    pub fn pid(&self, node: u32) -> Option<u32> {
        Some(self.nodes.get(node as usize - 1)?.as_ref()?.id())
    }

    /// Waits for a node to exit on its own, and returns its exit status.
    pub fn await_exit(&mut self, node: u32) -> ExitStatus {
        wait::until_true(&format!("node {node} to stop"), || !self.is_running(node));
        let mut child = self.nodes[node as usize - 1].take().expect("the node was started");
        child.wait().expect("the node ends")
    }

    /// Kills the leader with SIGKILL and returns its node number.
    pub fn kill_leader(&mut self) -> u32 {
        let leader = self.await_leader();
        self.kill(leader);
        leader
    }

    /// Returns the output of `lectern-monitor status --json`, retrying until a node answers.
    pub fn status(&self) -> Value {
        wait::until("a node to report its status", TIMEOUT, || {
            let ran = self.monitor().run(&["status"]);
            (ran.code == 0).then(|| ran.json())
        })
    }

    /// Returns the status that a node reports about itself, or `None` if it doesn't answer.
    pub fn node_status(&self, node: u32) -> Option<v1::NodeStatus> {
        let address = self.address(node);
        let runtime = tokio::runtime::Runtime::new().expect("a runtime");
        let client = Client::connect(ClientOptions::new([address.clone()])).expect("an address");
        runtime.block_on(client.status_of(&address)).ok()?.self_
    }

    /// Waits until a majority reports the same running leader, and returns the leader's node number. A killed leader is
    /// ignored, even if the other nodes still report it as their leader for a moment.
    pub fn await_leader(&mut self) -> u32 {
        self.assert_none_stopped();
        wait::until("a leader", TIMEOUT, || {
            let ran = self.monitor().run(&["status"]);
            let status: Value = serde_json::from_str(&ran.stdout).ok()?;
            let leader = u32::try_from(status["leader"].as_u64()?).ok()?;
            self.nodes[leader as usize - 1].is_some().then_some(leader)
        })
    }

    /// Waits for a leader, and returns one of the other nodes.
    pub fn await_follower(&mut self) -> u32 {
        let leader = self.await_leader();
        self.remaining_nodes().find(|node| *node != leader).expect("the cluster has several nodes")
    }

    /// Waits until every running node has applied all entries that were committed at the time of the call.
    pub fn await_caught_up(&mut self) {
        let target = wait::until("a commit index", TIMEOUT, || {
            let status = self.status();
            status["nodes"].as_array()?.iter().filter_map(|node| node["commit"].as_u64()).max()
        });
        wait::until_ok(&format!("every node to apply entry {target}"), TIMEOUT, || {
            let status = self.status();
            let nodes = status["nodes"].as_array().ok_or("no nodes")?;
            let caught_up = |node: &Value| node["reachable"] == false || node["applied"].as_u64() >= Some(target);
            let running = self.nodes.iter().flatten().count();
            let reachable = nodes.iter().filter(|node| node["reachable"] == true).count();
            let all = reachable == running && nodes.iter().all(caught_up);
            if all { Ok(()) } else { Err(format!("{running} nodes run, and the status is {status}")) }
        });
    }

    /// Panics with the node's log if any node has exited on its own.
    pub fn assert_none_stopped(&mut self) {
        for node in 1..=self.size {
            let stopped = self.nodes[node as usize - 1].as_mut().and_then(|child| child.try_wait().ok().flatten());
            if let Some(status) = stopped {
                panic!("node {node} stopped by itself ({status}):\n{}", self.log(node));
            }
        }
    }

    /// Returns the contents of a node's log file.
    pub fn log(&self, node: u32) -> String {
        fs::read_to_string(self.log_path(node)).unwrap_or_default()
    }

    /// Waits until a node's log contains `text`.
    pub fn await_log(&self, node: u32, text: &str) {
        wait::until_true(&format!("`{text}` in the log of node {node}"), || self.log(node).contains(text));
    }

    /// Returns the comma-separated client addresses of all nodes. With TLS, each address includes the CA fingerprint.
    pub fn endpoints(&self) -> String {
        self.remaining_nodes().map(|node| self.endpoint(node)).collect::<Vec<_>>().join(",")
    }

    /// Returns a node's client address. With TLS, it includes the CA fingerprint.
    pub fn endpoint(&self, node: u32) -> String {
        let suffix = self.fingerprint.as_ref().map(|fingerprint| format!("#{fingerprint}"));
        format!("{}{}", self.address(node), suffix.unwrap_or_default())
    }

    /// Returns the address on which a node serves clients.
    pub fn address(&self, node: u32) -> String {
        self.net.client(node.into())
    }

    /// Returns the address on which a node serves metrics.
    pub fn metrics_address(&self, node: u32) -> String {
        self.net.metrics(node.into())
    }

    /// Fetches a node's metrics as text.
    pub fn metrics(&self, node: u32) -> String {
        metrics(&self.metrics_address(node))
    }

    /// Waits until a node's metrics contain `text`. Gauges follow the node's status only at its next tick.
    pub fn await_metric(&self, node: u32, text: &str) {
        let what = format!("`{text}` in the metrics of node {node}");
        wait::until_true(&what, || self.metrics(node).contains(text));
    }

    /// Finds the lines that start with `metric` in a node's metrics, and returns the sum of their values.
    pub fn metric_sum(&self, node: u32, metric: &str) -> u64 {
        let value = |line: &str| line.strip_prefix(metric)?.rsplit(' ').next()?.parse::<u64>().ok();
        self.metrics(node).lines().filter_map(value).sum()
    }

    /// Returns the address on which a node accepts peer connections.
    pub fn peer_address(&self, node: u32) -> String {
        self.net.peer(node.into())
    }

    /// Returns a node's data directory.
    pub fn data_dir(&self, node: u32) -> PathBuf {
        self.path(&format!("node{node}"))
    }

    fn log_path(&self, node: u32) -> PathBuf {
        self.path(&format!("node{node}.log"))
    }

    /// Returns a path inside the cluster's temporary directory.
    pub fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    /// Returns a new `Person` who runs `program` with a fresh configuration and isn't signed in.
    pub fn person(&self, program: &'static str) -> Person {
        let number = self.people.fetch_add(1, Ordering::Relaxed);
        Person::new(program, &self.path(&format!("person{number}")), &self.endpoints()).with_apps(self.apps.clone())
    }

    /// Activates the administrator's account with the bootstrap code, and signs in.
    pub fn admin(&self) -> Person {
        self.activate("admin", &self.admin_code())
    }

    /// Activates an account with its one-time code, sets its password to `PASSWORD`, and signs in.
    pub fn activate(&self, username: &str, code: &str) -> Person {
        let person = self.person("lectern-instructor");
        let input = format!("{code}\n{PASSWORD}\n");
        person.run_with_input(&["activate", username, "--code-stdin", "--password-stdin"], &input).ok();
        person
    }

    /// Creates and activates an account, and signs in.
    pub fn account(&self, admin: &Person, username: &str, name: &str) -> Person {
        admin.run(&["account", "create", username, "--name", name, "--sis-id", &format!("sis-{username}")]).ok();
        self.activate(username, &admin.issue_code(username))
    }
}

fn server() -> Server {
    Server(bin("lectern-server"))
}

/// Finds an unused loopback subnet. Returns the subnet's prefix, and a listener that reserves the subnet until it is
/// dropped. The search starts at a subnet derived from the PID, so that different processes try different subnets.
pub fn free_net() -> (String, TcpListener) {
    static NEXT: AtomicU32 = AtomicU32::new(1);
    let pid = std::process::id();
    wait::until("an unused loopback subnet", TIMEOUT, || {
        let third = (pid / 100 + 31 * NEXT.fetch_add(1, Ordering::Relaxed)) % 254 + 1;
        let net = format!("127.{}.{third}", 100 + pid % 100);
        // The first bind fails if leftover nodes still use the subnet. The second bind fails if another test has
        // reserved the subnet.
        TcpListener::bind(format!("{net}.1:7600")).ok()?;
        let claim = TcpListener::bind(format!("{net}.254:7600")).ok()?;
        Some((net, claim))
    })
}

/// Returns a port that is free on 127.0.0.1.
pub(crate) fn free_port() -> u16 {
    TcpListener::bind("127.0.0.1:0").and_then(|it| it.local_addr()).expect("a free port").port()
}

/// Fetches the metrics served at `address` as text.
pub fn metrics(address: &str) -> String {
    let mut stream = TcpStream::connect(address).expect("metrics listen");
    stream.write_all(b"GET /metrics HTTP/1.0\r\nHost: node\r\n\r\n").expect("writable");
    let mut text = String::new();
    stream.read_to_string(&mut text).expect("readable");
    text
}

/// The password of every account that the harness activates.
pub const PASSWORD: &str = "correct horse battery";

impl Drop for Cluster {
    fn drop(&mut self) {
        for node in 1..=self.size {
            self.kill(node);
            if std::thread::panicking() {
                let log = self.log(node);
                let tail: Vec<&str> = log.lines().rev().take(15).collect();
                eprintln!("--- node {node}, end of its log");
                tail.iter().rev().for_each(|line| eprintln!("{line}"));
            }
        }
    }
}

/// Writes a file of `bytes` pseudo-random bytes. The same seed always gives the same content.
pub fn make_file(path: &Path, bytes: usize, seed: u64) {
    fs::write(path, random_bytes(bytes, seed)).expect("the folder is writable");
}

/// Returns incompressible bytes. The same seed always gives the same content.
pub fn random_bytes(count: usize, seed: u64) -> Vec<u8> {
    let mut data = vec![0; count];
    blake3::Hasher::new().update(&seed.to_le_bytes()).finalize_xof().fill(&mut data);
    data
}
