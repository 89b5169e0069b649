//! The interface to the benchmarked systems. Each system has three nodes, which are real processes with separate
//! directories.

use std::time::Duration;

use tokio::runtime::Runtime;

use crate::BenchResult;
use crate::caller::Caller;

pub const NODES: u32 = 3;
/// The number of connections shared by the clients of one load. This is a multiple of `NODES`, so that the connections
/// are spread evenly over the nodes.
pub const CONNECTIONS: usize = 9;
/// How long to wait for a node to start or for an election to finish.
pub const READY_TIMEOUT: Duration = Duration::from_mins(1);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StopSignal {
    /// SIGKILL, which simulates a crash.
    Kill,
    /// SIGTERM, which shuts the node down gracefully.
    Term,
}

/// A three-node cluster under test: Lectern or etcd.
pub trait System {
    /// Returns the system's name for the result tables.
    fn name(&self) -> &'static str;
    /// Returns the process ids of the running nodes, in node order.
    fn processes(&self) -> Vec<u32>;
    /// Waits until there is a leader, and returns its node number.
    fn leader(&mut self, runtime: &Runtime) -> BenchResult<u32>;
    /// Returns a caller with a new connection to `node`. `number` is the caller's index within the load.
    fn connect(&self, runtime: &Runtime, node: u32, number: usize) -> BenchResult<Caller>;
    /// Returns a caller that reuses the connection of `caller`. If the system has user accounts, `number` selects the
    /// account.
    fn share_connection(&self, caller: &Caller, number: usize) -> BenchResult<Caller>;
    /// Writes `bytes` of incompressible data to the state, in values of 256 KiB. Returns how long the writes took.
    fn fill(&mut self, runtime: &Runtime, bytes: u64) -> BenchResult<Duration>;
    /// Signals a node to stop. May return before the process has exited.
    fn stop_node(&mut self, node: u32, signal: StopSignal) -> BenchResult<()>;
    /// Restarts the stopped nodes and waits until all nodes are healthy.
    fn restore(&mut self, runtime: &Runtime) -> BenchResult<()>;
}

/// Creates `clients` callers that share `connections` connections, spread evenly over `nodes`.
pub fn callers(
    system: &dyn System,
    runtime: &Runtime,
    (nodes, clients, connections): (&[u32], usize, usize),
) -> BenchResult<Vec<Caller>> {
    let assigned = nodes.iter().cycle().take(connections).enumerate();
    let connected =
        assigned.map(|(number, node)| system.connect(runtime, *node, number)).collect::<BenchResult<Vec<_>>>()?;
    (0..clients).map(|number| system.share_connection(&connected[number % connections], number)).collect()
}
