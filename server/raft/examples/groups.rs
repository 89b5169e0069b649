//! Measures the cost of running many Raft groups in one process: memory and CPU time while idle, and the time per
//! write.
//!
//! ```text
//! cargo run --release -p lectern-raft --example groups -- [GROUPS]
//! ```
//!
//! Each group has three replicas with default settings, in-memory disks and instant message delivery. Only the replicas
//! are measured: there are no threads, sockets, real disks or tables. In a three-machine cluster, each machine would
//! run one replica of each group.

#![allow(clippy::print_stdout, reason = "the example prints its results")]

use std::collections::VecDeque;
use std::error::Error;
use std::fs;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use lectern_raft::SimDisk;
use lectern_raft::{
    Config, Disk as _, Effect, Greeting, Hello, Input, NodeId, Replica, Reply, Trust, bootstrap_log, bootstrap_state,
};

const NODES: [NodeId; 3] = [1, 2, 3];
/// How long the idle phase lasts, in simulated time.
const IDLE_MS: u64 = 20_000;
/// Every group must elect a leader within this much simulated time.
const ELECTION_TIMEOUT_MS: u64 = 10_000;
/// The number of sequential writes to each group.
const WRITES: u64 = 100;
const WRITE_BYTES: usize = 512;

struct Node {
    replica: Replica<SimDisk>,
    disk: SimDisk,
    hello: Hello,
    applied: u64,
}

/// A Raft group of three replicas, with a queue of undelivered inputs.
struct Group {
    nodes: Vec<Node>,
    inputs: VecDeque<(usize, Input)>,
    /// The number of messages sent between nodes. `bytes` is their total size.
    messages: u64,
    bytes: u64,
    committed: u64,
}

impl Group {
    fn bootstrap(number: u64) -> Result<Self, Box<dyn Error>> {
        let mut group = Self { nodes: Vec::new(), inputs: VecDeque::new(), messages: 0, bytes: 0, committed: 0 };
        let mut initial_effects = Vec::new();
        for node in NODES {
            let hello =
                Hello { cluster_id: format!("group{number}"), epoch: 1, node, incarnation: format!("disk{node}") };
            let disk = SimDisk::new();
            bootstrap_log(&disk, &hello, &NODES)?;
            let (config, state) = (Config::new(hello.clone()), bootstrap_state(&disk)?);
            let logger = slog::Logger::root(slog::Discard, slog::o!());
            let (replica, effects) = Replica::open(config, disk.clone(), state, 31 * number + node, &logger, 0)?;
            group.nodes.push(Node { replica, disk, hello, applied: 0 });
            initial_effects.push(effects);
        }
        for (at, effects) in initial_effects.into_iter().enumerate() {
            group.run_effects(at, effects)?;
        }
        group.introduce();
        Ok(group)
    }

    /// Queues a handshake and a zero clock offset between every pair of nodes.
    fn introduce(&mut self) {
        let greetings: Vec<Greeting> = self.nodes.iter().map(Node::greeting).collect();
        for at in 0..self.nodes.len() {
            for (from, greeting) in greetings.iter().enumerate().filter(|(from, _)| *from != at) {
                let connection = (10 * from + at) as u64;
                self.inputs.push_back((at, Input::Hello { connection, greeting: greeting.clone() }));
                self.inputs.push_back((
                    at,
                    Input::ClockOffset { peer: greeting.hello.node, offset_ms: 0, trust: Trust::Continuous },
                ));
            }
        }
    }

    fn tick(&mut self, now: u64) -> Result<(), Box<dyn Error>> {
        self.inputs.extend((0..self.nodes.len()).map(|at| (at, Input::Tick)));
        self.settle(now)
    }

    /// Delivers queued inputs until the queue is empty.
    fn settle(&mut self, now: u64) -> Result<(), Box<dyn Error>> {
        while let Some((at, input)) = self.inputs.pop_front() {
            let effects = self.nodes[at].replica.step([input], now);
            self.run_effects(at, effects)?;
        }
        Ok(())
    }

    fn run_effects(&mut self, at: usize, effects: Vec<Effect>) -> Result<(), Box<dyn Error>> {
        for effect in effects {
            match effect {
                Effect::Persist(persist) => {
                    self.nodes[at].disk.write(&persist.batch)?;
                    self.nodes[at].disk.sync()?;
                    self.inputs.push_back((at, Input::Persisted(persist.number)));
                }
                Effect::Send { to, bytes, .. } => {
                    self.messages += 1;
                    self.bytes += bytes.len() as u64;
                    let to = NODES.iter().position(|node| *node == to).ok_or("a message to nobody")?;
                    self.inputs.push_back((to, Input::Message { from: NODES[at], bytes }));
                }
                Effect::Apply(entries) => {
                    let Some(last) = entries.last() else { continue };
                    self.nodes[at].applied = last.index;
                    self.committed += entries.iter().filter(|entry| entry.proposal.is_some()).count() as u64;
                    self.inputs.push_back((at, Input::Applied { index: last.index }));
                }
                Effect::Reply(Reply::ProposalRefused { why, .. }) => return Err(format!("refused: {why:?}").into()),
                Effect::Stop(why) => return Err(why.into()),
                _ => {}
            }
        }
        Ok(())
    }

    fn leader(&self) -> Option<usize> {
        self.nodes.iter().position(|node| node.replica.status().ready)
    }
}

impl Node {
    fn greeting(&self) -> Greeting {
        let status = self.replica.status();
        Greeting {
            hello: self.hello.clone(),
            configured_at: status.configured_at,
            member: true,
            durable: status.durable_index,
            welcomed: true,
            history: lectern_raft::History::default(),
        }
    }
}

fn main() -> ExitCode {
    let groups = std::env::args().nth(1).map_or(Ok(300), |text| text.parse());
    let measured = groups.map_err(Into::into).and_then(measure);
    if let Err(error) = measured {
        eprintln!("error: {error}");
        return ExitCode::from(2);
    }
    ExitCode::SUCCESS
}

#[allow(clippy::cast_precision_loss, reason = "only used for display")]
fn measure(count: u64) -> Result<(), Box<dyn Error>> {
    let before = resident_kib()?;
    let mut groups = (0..count).map(Group::bootstrap).collect::<Result<Vec<_>, _>>()?;
    let tick_ms = Config::new(groups.first().ok_or("at least one group")?.nodes[0].hello.clone()).tick_ms;
    let mut now = 0;
    while groups.iter().any(|group| group.leader().is_none()) {
        now += tick_ms;
        if now > ELECTION_TIMEOUT_MS {
            return Err("a group has found no leader".into());
        }
        groups.iter_mut().try_for_each(|group| group.tick(now))?;
    }
    println!("{count} groups of three replicas; all lead after {now} ms");
    let replicas = (3 * count) as f64;
    println!("memory: {:.1} KiB a replica", (resident_kib()? - before) as f64 / replicas);

    let messages_before: u64 = groups.iter().map(|group| group.messages).sum();
    let (start, end) = (Instant::now(), now + IDLE_MS);
    while now < end {
        now += tick_ms;
        groups.iter_mut().try_for_each(|group| group.tick(now))?;
    }
    let seconds = IDLE_MS as f64 / 1_000.0;
    let messages = groups.iter().map(|group| group.messages).sum::<u64>() - messages_before;
    println!(
        "at rest: {:.1} µs of processor time a replica and second, {:.0} messages a group and second",
        start.elapsed().as_secs_f64() * 1e6 / replicas / seconds,
        messages as f64 / count as f64 / seconds
    );
    let took = write(&mut groups, now)?;
    let writes = (count * WRITES) as f64;
    println!("a write of {WRITE_BYTES} bytes: {:.1} µs in all three replicas", took.as_secs_f64() * 1e6 / writes);
    println!("memory after {WRITES} writes each: {:.1} KiB a replica", (resident_kib()? - before) as f64 / replicas);
    Ok(())
}

/// Writes to each group in turn, waiting for each write to commit. Returns the total time taken.
fn write(groups: &mut [Group], now: u64) -> Result<Duration, Box<dyn Error>> {
    let start = Instant::now();
    for id in 1..=WRITES {
        for group in &mut *groups {
            let leader = group.leader().ok_or("a group has lost its leader")?;
            group.inputs.push_back((leader, Input::Propose { id, data: vec![7; WRITE_BYTES] }));
            group.settle(now)?;
            if group.committed != id {
                return Err(format!("{} writes of {id} are committed", group.committed).into());
            }
        }
    }
    Ok(start.elapsed())
}

fn resident_kib() -> Result<u64, Box<dyn Error>> {
    let status = fs::read_to_string("/proc/self/status")?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:")).ok_or("no resident size")?;
    Ok(line.trim().trim_end_matches(" kB").parse()?)
}
