//! Manages the nodes' processes, directories, disks and clocks.

use std::fmt::Write as _;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};

use lectern_client::{Client, ClientOptions, OperatorKey, OwnCertificate, Trust};
use lectern_raft::Failpoint;
use rustix::process::{Pid, Signal, kill_process};

use crate::chaos::network::Addresses;
use crate::chaos::network::kernel::{Kernel, run};

/// The normal size of a node's disk.
const DISK_BYTES: u64 = 8 * 1024 * 1024 * 1024;
/// The name of the operator who removes nodes from the cluster.
const OPERATOR: &str = "chaos";
/// The free space that is left when a disk is filled. It lets a few writes succeed before a write fails.
const SLACK_BYTES: u64 = 64 * 1024;
/// The free space that is left to refuse files. It is half of the default reserve, and lasts for all small writes.
const BELOW_RESERVE_BYTES: u64 = 512 * 1024 * 1024;
/// The number of log lines shown when a node exits unexpectedly.
const TAIL_LINES: usize = 12;
/// Configuration shared by all nodes. It keeps memory use low, and keeps the log so short that a node needs a snapshot
/// after an outage. A node that is merely down stays a voter. If a node is being removed, a spare node takes over its
/// vote after a short delay.
const SHARED_CONFIG: &str = "[limits]\ncache_mib = 32\nwrite_buffer_mib = 16\nlog_keep_entries = 500\n\
                      [membership]\nsettle_ms = 1000\nready_ms = 1000\nreplace_ms = 86400000\nretry_ms = 500\n";
/// The highest member id for which the nodes' configuration lists a peer address.
pub const MAX_MEMBER_ID: u32 = 1_000;

/// The node in one slot (see `Addresses`): its process and its active faults.
#[derive(Debug, Default)]
struct Node {
    /// The node's member id in the cluster, or 0 if the slot is free.
    member_id: u32,
    child: Option<Child>,
    /// The node is allowed to exit by itself, because its disk is full or a failpoint is set.
    may_exit: bool,
    /// The node was told to shut down or to leave the cluster.
    leaving: bool,
    paused: bool,
}

/// A cluster of server processes in one directory. Dropping it kills the processes.
#[derive(Debug)]
pub struct Cluster {
    dir: PathBuf,
    server: PathBuf,
    addresses: Addresses,
    /// Whether the run has its own namespaces and mounts.
    isolated: bool,
    /// Whether the nodes use TLS certificates.
    secured: bool,
    /// One entry per slot.
    nodes: Vec<Node>,
}

impl Cluster {
    /// Creates a cluster in `dir`, without starting any node.
    pub fn bootstrap(
        dir: &Path,
        server: &Path,
        addresses: &Addresses,
        (isolated, secured): (bool, bool),
    ) -> Result<Self, String> {
        if !server.exists() {
            return Err(format!("{} is not built; run `cargo build` first", server.display()));
        }
        let node = |slot| Node { member_id: if slot <= addresses.nodes { slot } else { 0 }, ..Node::default() };
        let nodes = (1..=addresses.slot_count()).map(node).collect();
        let (dir, server, addresses) = (dir.into(), server.into(), addresses.clone());
        let cluster = Self { dir, server, addresses, isolated, secured, nodes };
        let genesis = cluster.dir.join("genesis.json").display().to_string();
        let mut init: Vec<String> =
            ["init", "--admin", "admin", "--print-code-only", "--genesis", &genesis].map(String::from).to_vec();
        for node in 1..=cluster.addresses.nodes {
            let (peer, client) = (cluster.addresses.peer(node), cluster.addresses.client(node));
            init.extend(["--member".into(), format!("{node}={peer},{client}")]);
        }
        let code = cluster.run_subcommand(&init)?;
        write(&cluster.dir.join("admin-code"), code.trim())?;
        if secured {
            cluster.certs(&["ca", "--genesis", &genesis])?;
            cluster.certs(&["operator", "--name", OPERATOR])?;
        }
        for slot in 1..=cluster.addresses.slot_count() {
            cluster.prepare_slot(slot)?;
        }
        for node in 1..=cluster.addresses.nodes {
            cluster.configure(node, node)?;
            let (member_id, data) = (node.to_string(), cluster.data(node).display().to_string());
            let init = ["init", "--from", &genesis, "--node", &member_id, "--data", &data].map(String::from);
            cluster.run_subcommand(&init)?;
        }
        Ok(cluster)
    }

    /// Runs a subcommand of `lectern-server` to completion and returns its output.
    fn run_subcommand(&self, args: &[String]) -> Result<String, String> {
        let args: Vec<&str> = args.iter().map(String::as_str).collect();
        run(&self.server.display().to_string(), &args)
    }

    fn certs(&self, args: &[&str]) -> Result<(), String> {
        let dir = self.certs_dir().display().to_string();
        let args: Vec<String> = ["certs"].iter().chain(args).chain(&["--dir", &dir]).map(ToString::to_string).collect();
        self.run_subcommand(&args).map(drop)
    }

    fn certs_dir(&self) -> PathBuf {
        self.dir.join("certs")
    }

    /// Creates a slot's disk and its clock offset file.
    fn prepare_slot(&self, slot: u32) -> Result<(), String> {
        let disk = self.disk(slot);
        fs::create_dir_all(&disk).map_err(|error| format!("{}: {error}", disk.display()))?;
        if self.isolated {
            self.mount(slot, DISK_BYTES, false)?;
        }
        self.write_clock(slot, 0)
    }

    /// Writes the configuration file for the member `member_id` in `slot`.
    fn configure(&self, slot: u32, member_id: u32) -> Result<(), String> {
        let peers: Vec<String> = (1..=MAX_MEMBER_ID)
            .map(|peer| (peer, self.addresses.slot_of_member(peer)))
            .filter(|(_, other)| *other != slot)
            .map(|(peer, other)| format!("{peer} = {:?}\n", self.addresses.pair(slot, other)))
            .collect();
        let mut text = format!(
            "data_dir = {:?}\nclient_listen = {:?}\npeer_listen = {:?}\n[peers]\n{}{SHARED_CONFIG}target_voters = {}\n",
            self.data(slot).display().to_string(),
            self.addresses.client(slot),
            self.addresses.peer(slot),
            peers.concat(),
            self.addresses.nodes,
        );
        if self.secured {
            let host = self.addresses.host(slot);
            self.certs(&["node", "--node", &member_id.to_string(), "--host", &host])?;
            let file = |name: String| self.certs_dir().join(name).display().to_string();
            let (cert, key) = (file(format!("node-{member_id}.pem")), file(format!("node-{member_id}.key")));
            let _ = write!(text, "[tls]\ncert = {cert:?}\nkey = {key:?}\nca = {:?}\n", file("ca.pem".into()));
        }
        write(&self.home(slot).join("server.toml"), &text)
    }

    /// Returns the trust settings that clients need to connect to this cluster.
    pub fn trust(&self) -> Result<Trust, String> {
        self.ca().map_or(Ok(Trust::Loopback), |ca| Trust::from_file(&ca).map_err(|error| error.to_string()))
    }

    /// Returns the path of the CA certificate, if the nodes use TLS.
    pub fn ca(&self) -> Option<PathBuf> {
        self.secured.then(|| self.certs_dir().join("ca.pem"))
    }

    /// Returns a client with operator credentials and the addresses of all nodes.
    pub fn operator(&self) -> Result<Client, String> {
        let nodes = 1..=self.addresses.nodes;
        let slots = nodes.map(|node| self.addresses.slot(node));
        let mut options = ClientOptions::new(slots.map(|slot| self.addresses.client(slot)));
        options.trust = self.trust()?;
        if self.secured {
            let file = |extension: &str| self.certs_dir().join(format!("operator-{OPERATOR}.{extension}"));
            let certificate = OwnCertificate::load(&file("pem"), &file("key"));
            options.certificate = Some(certificate.map_err(|error| error.to_string())?);
        } else {
            let key = OperatorKey::load(&self.data(self.addresses.slot(1)), OPERATOR);
            options.operator = Some(key.map_err(|error| error.to_string())?);
        }
        Client::connect(options).map_err(|error| error.to_string())
    }

    /// Prepares the free slot for a new member. Returns the command line that makes the new member join the cluster.
    pub fn prepare_join(&mut self, token: &str) -> Result<Vec<String>, String> {
        let member_id = self.addresses.member_id(self.addresses.nodes + 1);
        if member_id > MAX_MEMBER_ID {
            return Err(format!("all of the {MAX_MEMBER_ID} numbers that nodes know a way to are used up"));
        }
        let slot = self.addresses.slot_of_member(member_id);
        self.configure(slot, member_id)?;
        *self.node_in_slot(slot) = Node { member_id, ..Node::default() };
        let mut command = ["join", "--token", token, "--config"].map(String::from).to_vec();
        command.push(self.home(slot).join("server.toml").display().to_string());
        for node in 1..=self.addresses.nodes {
            command.extend(["--contact".into(), self.addresses.client(self.addresses.slot(node))]);
        }
        command.insert(0, self.server.display().to_string());
        Ok(command)
    }

    /// Marks the oldest member as leaving. Its process will exit once it learns of its removal.
    pub fn mark_oldest_leaving(&mut self) {
        self.node(1).leaving = true;
    }

    /// Deletes the oldest member's data and frees its slot. The newly joined member gets the highest node number.
    pub fn retire_oldest(&mut self) -> Result<(), String> {
        self.kill(1)?;
        let slot = self.addresses.slot(1);
        let data = self.data(slot);
        fs::remove_dir_all(&data).map_err(|error| format!("{}: {error}", data.display()))?;
        *self.node_in_slot(slot) = Node::default();
        self.addresses.record_replacement();
        Ok(())
    }

    /// Returns the one-time activation code of the first administrator.
    pub fn admin_code(&self) -> Result<String, String> {
        let path = self.dir.join("admin-code");
        fs::read_to_string(&path).map_err(|error| format!("{}: {error}", path.display()))
    }

    fn home(&self, slot: u32) -> PathBuf {
        self.dir.join(format!("node{slot}"))
    }

    fn disk(&self, slot: u32) -> PathBuf {
        self.home(slot).join("disk")
    }

    fn data(&self, slot: u32) -> PathBuf {
        self.disk(slot).join("data")
    }

    fn log_path(&self, slot: u32) -> PathBuf {
        self.home(slot).join("log")
    }

    fn node_in_slot(&mut self, slot: u32) -> &mut Node {
        &mut self.nodes[slot as usize - 1]
    }

    fn node(&mut self, node: u32) -> &mut Node {
        let slot = self.addresses.slot(node);
        self.node_in_slot(slot)
    }

    /// Starts a node unless it is already running. To start a newly joined member, pass the node count plus one.
    pub fn start(&mut self, node: u32) -> Result<(), String> {
        if self.is_alive(node) {
            return Ok(());
        }
        let slot = self.addresses.slot(node);
        let path = self.log_path(slot);
        let log = File::options().create(true).append(true).open(&path);
        let log = log.map_err(|error| format!("{}: {error}", path.display()))?;
        let mut command = if self.isolated { Kernel::nsenter_prefix(slot) } else { Vec::new() };
        let config = self.home(slot).join("server.toml").display().to_string();
        command.extend([self.server.display().to_string(), "run".into(), "--config".into(), config]);
        let child = Command::new(&command[0])
            .args(&command[1..])
            .env("LECTERN_FAULT_CLOCK_OFFSET_MS", format!("@{}", self.clock_path(slot).display()))
            .env("LECTERN_TRUST_CLOCK", "1")
            .env("LECTERN_FAULT_DIE_AT", format!("@{}", self.failpoint_path(slot).display()))
            .env("LECTERN_FAULT_LOG_SYNC", format!("@{}", self.log_sync_path(slot).display()))
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(log)
            .spawn();
        let child = child.map_err(|error| format!("node {node} cannot be started: {error}"))?;
        let Node { may_exit, member_id, .. } = *self.node(node);
        *self.node(node) = Node { child: Some(child), may_exit, member_id, ..Node::default() };
        Ok(())
    }

    /// Returns true if the node's process is alive, even if it is paused.
    pub fn is_alive(&mut self, node: u32) -> bool {
        self.node(node).child.as_mut().is_some_and(|child| matches!(child.try_wait(), Ok(None)))
    }

    /// Returns the nodes that are alive and not paused.
    pub fn running(&mut self) -> Vec<u32> {
        (1..=self.addresses.nodes).filter(|node| self.is_alive(*node) && !self.node(*node).paused).collect()
    }

    /// Sends SIGKILL and waits for the process to exit.
    pub fn kill(&mut self, node: u32) -> Result<(), String> {
        if let Some(mut child) = self.node(node).child.take() {
            child
                .kill()
                .and_then(|()| child.wait())
                .map_err(|error| format!("node {node} cannot be killed: {error}"))?;
        }
        self.node(node).paused = false;
        Ok(())
    }

    /// Sends SIGSTOP if `stop` is true, and SIGCONT otherwise.
    pub fn pause(&mut self, node: u32, stop: bool) -> Result<(), String> {
        self.signal(node, if stop { Signal::STOP } else { Signal::CONT })?;
        self.node(node).paused = stop;
        Ok(())
    }

    /// Sends SIGTERM. Poll [`Cluster::poll_exit`] to find out when the process has exited.
    pub fn terminate(&mut self, node: u32) -> Result<(), String> {
        self.node(node).leaving = true;
        self.signal(node, Signal::TERM)
    }

    /// Returns the node's exit status if its process has exited. Each exit is only returned once.
    pub fn poll_exit(&mut self, node: u32) -> Option<ExitStatus> {
        self.poll_exit_in_slot(self.addresses.slot(node))
    }

    fn poll_exit_in_slot(&mut self, slot: u32) -> Option<ExitStatus> {
        let status = self.node_in_slot(slot).child.as_mut()?.try_wait().ok()??;
        self.node_in_slot(slot).child = None;
        Some(status)
    }

    fn signal(&mut self, node: u32, signal: Signal) -> Result<(), String> {
        if !self.is_alive(node) {
            return Ok(());
        }
        let pid = self.node(node).child.as_ref().map(Pid::from_child).ok_or("a process without a number")?;
        kill_process(pid, signal).map_err(|error| format!("node {node} cannot be signalled: {error}"))
    }

    /// Returns the nodes that exited unexpectedly, each with the end of its log. Each exit is only returned once.
    pub fn take_unexpected_exits(&mut self) -> Vec<(u32, String)> {
        let mut exits = Vec::new();
        for slot in 1..=self.addresses.slot_count() {
            let Node { may_exit, leaving, member_id, .. } = *self.node_in_slot(slot);
            if may_exit || leaving {
                continue;
            }
            if let Some(status) = self.poll_exit_in_slot(slot) {
                exits.push((member_id, format!("it ended by itself ({status}); its log ends:\n{}", self.tail(slot))));
            }
        }
        exits
    }

    /// Makes a node crash when it reaches the failpoint `at` for the `times`-th time.
    pub fn set_failpoint(&mut self, node: u32, at: Failpoint, times: u64) -> Result<(), String> {
        let path = self.failpoint_path(self.addresses.slot(node));
        self.node(node).may_exit = true;
        write_atomically(&path, &format!("{}:{times}", at.code()))
    }

    /// Clears the node's failpoint, so that any further exit is unexpected.
    pub fn clear_failpoint(&mut self, node: u32) -> Result<(), String> {
        let path = self.failpoint_path(self.addresses.slot(node));
        write_atomically(&path, "")?;
        self.node(node).may_exit = false;
        Ok(())
    }

    /// Copies a stopped node's data directory.
    pub fn copy_data(&self, node: u32) -> Result<(), String> {
        let data = self.data(self.addresses.slot(node));
        run("cp", &["-aT", &data.display().to_string(), &data.with_extension("old").display().to_string()]).map(drop)
    }

    /// Puts the copy in the place of a stopped node's data directory, and allows the node to exit.
    pub fn roll_back(&mut self, node: u32) -> Result<(), String> {
        let data = self.data(self.addresses.slot(node));
        self.node(node).may_exit = true;
        fs::rename(&data, data.with_extension("own"))
            .and_then(|()| fs::rename(data.with_extension("old"), &data))
            .map_err(|error| format!("{}: {error}", data.display()))
    }

    /// Deletes the copy, and gives the node its own data directory back if it was rolled back.
    pub fn undo_roll_back(&mut self, node: u32) -> Result<(), String> {
        let data = self.data(self.addresses.slot(node));
        let _may_be_missing = fs::remove_dir_all(data.with_extension("old"));
        let own = data.with_extension("own");
        if !own.exists() {
            return Ok(());
        }
        self.kill(node)?;
        self.disallow_exit(node);
        fs::remove_dir_all(&data)
            .and_then(|()| fs::rename(own, &data))
            .map_err(|error| format!("{}: {error}", data.display()))
    }

    /// Counts the lines of all nodes' logs that contain `text`.
    pub fn count_in_logs(&self, text: &str) -> usize {
        let logs = (1..=self.addresses.slot_count()).map(|slot| fs::read(self.log_path(slot)).unwrap_or_default());
        logs.map(|log| String::from_utf8_lossy(&log).matches(text).count()).sum()
    }

    /// Returns the end of a node's log.
    pub fn log_tail(&self, node: u32) -> String {
        self.tail(self.addresses.slot(node))
    }

    /// Simulates a full disk by shrinking the node's tmpfs to just above its current usage.
    pub fn fill_disk(&mut self, node: u32) -> Result<(), String> {
        // A tmpfs can't shrink below its content, and a busy node may use up the slack before `mount` runs.
        let mut slack = SLACK_BYTES;
        self.node(node).may_exit |= self.isolated;
        loop {
            let shrunk = self.leave_free(node, slack);
            if shrunk.is_ok() || slack >= 8 * SLACK_BYTES {
                return shrunk;
            }
            slack += SLACK_BYTES;
        }
    }

    /// Shrinks the node's tmpfs until less than its reserve is free. The node must keep running.
    pub fn fill_disk_to_reserve(&self, node: u32) -> Result<(), String> {
        self.leave_free(node, BELOW_RESERVE_BYTES)
    }

    fn leave_free(&self, node: u32, bytes: u64) -> Result<(), String> {
        if !self.isolated {
            return Err("a disk is filled only where the run may mount one".into());
        }
        let slot = self.addresses.slot(node);
        let disk = self.disk(slot);

        let stat = rustix::fs::statvfs(&disk).map_err(|error| format!("{}: {error}", disk.display()))?;
        self.mount(slot, (stat.f_blocks - stat.f_bfree) * stat.f_frsize + bytes, true)
    }

    /// Restores the normal size of a node's disk. The node doesn't have to be running.
    pub fn free_disk(&mut self, node: u32) -> Result<(), String> {
        if self.isolated { self.mount(self.addresses.slot(node), DISK_BYTES, true) } else { Ok(()) }
    }

    /// Makes the syncs of a node's log hang if `hang` is true, and lets them finish otherwise.
    pub fn hang_disk(&self, node: u32, hang: bool) -> Result<(), String> {
        write_atomically(&self.log_sync_path(self.addresses.slot(node)), if hang { "hang" } else { "" })
    }

    fn log_sync_path(&self, slot: u32) -> PathBuf {
        self.home(slot).join("log-sync")
    }

    /// Treats any further exit of the node as unexpected.
    pub fn disallow_exit(&mut self, node: u32) {
        self.node(node).may_exit = false;
    }

    /// Returns true if an injected fault allows the node to exit by itself.
    pub fn is_exit_allowed(&mut self, node: u32) -> bool {
        self.node(node).may_exit
    }

    fn mount(&self, slot: u32, bytes: u64, remount: bool) -> Result<(), String> {
        let options = format!("{}size={bytes},mode=700", if remount { "remount," } else { "" });
        run("mount", &["-t", "tmpfs", "-o", &options, "none", &self.disk(slot).display().to_string()]).map(drop)
    }

    /// Offsets a node's clock from the real time by `offset_ms`.
    pub fn set_clock(&self, node: u32, offset_ms: i64) -> Result<(), String> {
        self.write_clock(self.addresses.slot(node), offset_ms)
    }

    fn write_clock(&self, slot: u32, offset_ms: i64) -> Result<(), String> {
        write_atomically(&self.clock_path(slot), &offset_ms.to_string())
    }

    fn clock_path(&self, slot: u32) -> PathBuf {
        self.home(slot).join("clock-offset-ms")
    }

    /// Returns the path of the file from which the node reads its failpoint.
    fn failpoint_path(&self, slot: u32) -> PathBuf {
        self.home(slot).join("die-at")
    }

    /// Returns each slot whose log contains a panic, along with the first line that reports a panic.
    pub fn panics(&self) -> Vec<(u32, String)> {
        let line = |slot| {
            let log = fs::read(self.log_path(slot)).ok()?;
            let log = String::from_utf8_lossy(&log);
            log.lines().find(|line| line.contains("panicked at")).map(|line| (slot, line.to_owned()))
        };
        (1..=self.addresses.slot_count()).filter_map(line).collect()
    }

    fn tail(&self, slot: u32) -> String {
        let log = fs::read(self.log_path(slot)).unwrap_or_default();
        let log = String::from_utf8_lossy(&log);
        let lines: Vec<&str> = log.lines().collect();
        lines[lines.len().saturating_sub(TAIL_LINES)..].join("\n")
    }

    /// Kills every node, including one that is joining.
    pub fn kill_all(&mut self) {
        for node in 1..=self.addresses.nodes + 1 {
            // If the kill fails, the process has already exited.
            let _ = self.kill(node);
        }
    }

    /// Copies the nodes' data from their tmpfs disks to the cluster directory, so that it outlives the run.
    pub fn preserve_data(&self) -> Result<(), String> {
        if !self.isolated {
            return Ok(());
        }
        let has_data = |slot: &u32| self.data(*slot).exists();
        for slot in (1..=self.addresses.slot_count()).filter(has_data) {
            let (from, to) = (self.data(slot), self.home(slot).join("data"));
            run("cp", &["-a", &from.display().to_string(), &to.display().to_string()])?;
        }
        Ok(())
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        self.kill_all();
        if self.isolated {
            for slot in 1..=self.addresses.slot_count() {
                // If this fails, the mount still disappears with the namespace.
                let _ = run("umount", &[&self.disk(slot).display().to_string()]);
            }
        }
    }
}

fn write(path: &Path, text: &str) -> Result<(), String> {
    fs::write(path, text).map_err(|error| format!("{}: {error}", path.display()))
}

/// Replaces a file atomically, because a node may read it at any moment.
fn write_atomically(path: &Path, text: &str) -> Result<(), String> {
    let next = path.with_extension("next");
    write(&next, text)?;
    fs::rename(&next, path).map_err(|error| format!("{}: {error}", path.display()))
}
