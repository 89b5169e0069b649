//! A three-node etcd cluster on loopback. All settings except the database size limit have their default values, so
//! each write is synced before it is acknowledged.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use lectern_proto::CHUNK_BYTES;
use rustix::process::{Pid, Signal, kill_process};
use tokio::runtime::Runtime;
use tokio::task::JoinSet;

use crate::BenchResult;
use crate::caller::{Caller, READ_KEY, TEXT_BYTES, text_of};
use crate::etcd_api::EtcdClient;
use crate::system::{NODES, READY_TIMEOUT, StopSignal, System};

/// The polling interval while waiting for a leader, and the delay before retrying a write.
const POLL_INTERVAL: std::time::Duration = std::time::Duration::from_millis(50);
/// The database size at which etcd refuses writes. This is etcd's recommended maximum; the default is 2 GB.
const QUOTA_BYTES: u64 = 8 << 30;
/// The number of large values written concurrently. It matches the number of chunks in flight during a Lectern upload.
const IN_FLIGHT: usize = 8;

/// A three-node etcd cluster. Dropping it kills the nodes and deletes their data.
pub struct Etcd {
    program: PathBuf,
    dir: tempfile::TempDir,
    nodes: Vec<Option<Child>>,
    /// Nodes that were signalled to stop but may not have exited yet.
    stopping: Vec<u32>,
}

impl Etcd {
    /// Starts three nodes, waits for a leader, and writes the value that the read workload fetches.
    pub fn start(runtime: &Runtime, program: &Path) -> BenchResult<Self> {
        let nodes = (0..NODES).map(|_| None).collect();
        let mut etcd = Self { program: program.to_owned(), dir: tempfile::tempdir()?, nodes, stopping: Vec::new() };
        etcd.restore(runtime)?;
        let leader = etcd.leader(runtime)?;
        let mut client = runtime.block_on(EtcdClient::connect(address(leader, 2379)))?;
        runtime.block_on(client.put(READ_KEY, &text_of(READ_KEY)[..TEXT_BYTES]))?;
        Ok(etcd)
    }

    fn spawn(&self, node: u32) -> BenchResult<Child> {
        let log = File::options().create(true).append(true).open(self.dir.path().join(format!("node{node}.log")))?;
        let cluster: Vec<_> = (1..=NODES).map(|node| format!("node{node}=http://{}", address(node, 2380))).collect();
        let (client, peer) = (format!("http://{}", address(node, 2379)), format!("http://{}", address(node, 2380)));
        let child = Command::new(&self.program)
            .args(["--name", &format!("node{node}"), "--logger", "zap", "--log-outputs", "stderr"])
            .arg("--data-dir")
            .arg(self.dir.path().join(format!("node{node}")))
            .args(["--listen-client-urls", &client, "--advertise-client-urls", &client])
            .args(["--listen-peer-urls", &peer, "--initial-advertise-peer-urls", &peer])
            .args(["--initial-cluster", &cluster.join(","), "--initial-cluster-token", "lectern-bench"])
            .args(["--initial-cluster-state", "new", "--quota-backend-bytes", &QUOTA_BYTES.to_string()])
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(log)
            .spawn()?;
        Ok(child)
    }

    /// Returns the leader that all running nodes agree on, or `None` if they disagree or one doesn't respond.
    async fn agreed_leader(&self) -> Option<u32> {
        let mut members = Vec::new();
        let mut leaders = Vec::new();
        for node in (1..=NODES).filter(|node| self.nodes[*node as usize - 1].is_some()) {
            let request = async { EtcdClient::connect(address(node, 2379)).await.ok()?.status().await.ok() };
            let status = tokio::time::timeout(20 * POLL_INTERVAL, request).await.ok()??;
            members.push((status.header.member_id, node));
            leaders.push(status.leader);
        }
        let leader = *leaders.first()?;
        let (_, node) = members.iter().find(|(member, _)| *member == leader)?;
        leaders.iter().all(|other| *other == leader).then_some(*node)
    }
}

/// Returns the first line of `etcd --version`, such as `etcd Version: 3.7.4`.
pub fn version(program: &Path) -> BenchResult<String> {
    let output = Command::new(program).arg("--version").output()?;
    Ok(String::from_utf8(output.stdout)?.lines().next().ok_or("etcd printed no version")?.to_owned())
}

/// Writes one large value for each number, retrying each write until it succeeds or times out.
async fn put_values(mut kv: EtcdClient, numbers: impl Iterator<Item = u64>) -> BenchResult<()> {
    for number in numbers {
        let began = Instant::now();
        while let Err(error) = kv.put(&format!("value{number}"), value(number)).await {
            if began.elapsed() > READY_TIMEOUT {
                return Err(error.into());
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
    Ok(())
}

/// Returns an incompressible value of the same size as a Lectern file chunk.
fn value(number: u64) -> Vec<u8> {
    let mut bytes = vec![0; CHUNK_BYTES];
    blake3::Hasher::new().update(&number.to_be_bytes()).finalize_xof().fill(&mut bytes);
    bytes
}

fn address(node: u32, port: u16) -> String {
    format!("127.98.0.{node}:{port}")
}

impl System for Etcd {
    fn name(&self) -> &'static str {
        "etcd"
    }

    fn processes(&self) -> Vec<u32> {
        self.nodes.iter().flatten().map(Child::id).collect()
    }

    fn leader(&mut self, runtime: &Runtime) -> BenchResult<u32> {
        let began = Instant::now();
        loop {
            if let Some(leader) = runtime.block_on(self.agreed_leader()) {
                return Ok(leader);
            }
            if began.elapsed() > READY_TIMEOUT {
                return Err(format!("etcd has no leader after {} s", READY_TIMEOUT.as_secs()).into());
            }
            std::thread::sleep(POLL_INTERVAL);
        }
    }

    fn connect(&self, runtime: &Runtime, node: u32, _: usize) -> BenchResult<Caller> {
        let client = runtime.block_on(EtcdClient::connect(address(node, 2379)))?;
        Ok(Caller::Etcd(Box::new(client)))
    }

    fn share_connection(&self, caller: &Caller, _: usize) -> BenchResult<Caller> {
        Ok(caller.clone())
    }

    fn fill(&mut self, runtime: &Runtime, bytes: u64) -> BenchResult<Duration> {
        let leader = self.leader(runtime)?;
        let client = runtime.block_on(EtcdClient::connect(address(leader, 2379)))?;
        let values = bytes.div_ceil(CHUNK_BYTES as u64);
        let (mut writers, began) = (JoinSet::new(), Instant::now());
        for first in 0..IN_FLIGHT as u64 {
            writers.spawn_on(put_values(client.clone(), (first..values).step_by(IN_FLIGHT)), runtime.handle());
        }
        runtime.block_on(writers.join_all()).into_iter().collect::<BenchResult<()>>()?;
        Ok(began.elapsed())
    }

    fn stop_node(&mut self, node: u32, how: StopSignal) -> BenchResult<()> {
        let child = self.nodes[node as usize - 1].as_mut().ok_or("the node does not run")?;
        let process = Pid::from_raw(i32::try_from(child.id())?).ok_or("a process has a number")?;
        kill_process(process, if how == StopSignal::Kill { Signal::KILL } else { Signal::TERM })?;
        self.stopping.push(node);
        Ok(())
    }

    fn restore(&mut self, runtime: &Runtime) -> BenchResult<()> {
        for node in 1..=NODES {
            let at = node as usize - 1;
            if self.stopping.contains(&node)
                && let Some(mut child) = self.nodes[at].take()
            {
                child.wait()?;
            }
            if self.nodes[at].is_none() {
                self.nodes[at] = Some(self.spawn(node)?);
            }
        }
        self.stopping.clear();
        self.leader(runtime).map(|_| ())
    }
}

impl Drop for Etcd {
    fn drop(&mut self) {
        for child in self.nodes.iter_mut().flatten() {
            // Ignore errors, since the process may have exited already.
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_unique_and_chunk_sized() {
        assert_eq!([value(1).len(), value(2).len()], [CHUNK_BYTES; 2]);
        assert_ne!(value(1), value(2));
    }
}
