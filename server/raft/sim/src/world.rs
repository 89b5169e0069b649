//! The simulator's event loop, which owns all nodes and the network.

use std::{
    any::Any,
    collections::{BTreeMap, BTreeSet},
    panic::{AssertUnwindSafe, catch_unwind},
};

use lectern_raft::{Hello, Input, NodeId, OpenError, rng::Rng};

use crate::{
    Options, Report,
    checks::{Checks, Halt, Outcome, Violation, ensure},
    clients::Clients,
    faults::Fault,
    machine::{Machine, State},
    network::Network,
    node::{Delivery, Install, Node},
    plan::{MemberChange, Plan},
    upgrades::{UpgradeStep, Upgrades},
};

/// The interval at which a node dials peers that it isn't connected to.
const DIAL_INTERVAL_MS: u64 = 100;
/// The interval at which nodes compare their clocks and report their links.
const COMPARE_CLOCKS_MS: u64 = 500;
/// The interval at which a leader checks whether to advance cluster time.
const ADVANCE_TIME_MS: u64 = 100;

/// The cluster ID used in all simulations.
pub(crate) const CLUSTER: &str = "simulated";
const FIRST_EPOCH: u64 = 1;

/// The share of runs that have upgrades, in thousandths.
const UPGRADES_PERMILLE: u64 = 350;
/// The minimum number of faults to inject before healing.
const MIN_FAULTS: u64 = 3;
/// If the fault phase has had too few faults or steps, it is repeatedly extended by this amount.
const PHASE_EXTENSION_MS: u64 = 2_000;
/// A run that still has too few steps after this much extra time fails, instead of never ending.
const MAX_PHASE_EXTENSION_MS: u64 = 600_000;
/// The number of ticks within which the healed cluster must make progress.
const HEAL_TICKS: u64 = 1_000;
/// The healing timeout is multiplied by this factor in runs with membership changes.
const CHURN_TIMEOUT_FACTOR: u64 = 2;
/// The maximum number of times that the healing timeout is renewed. It is only renewed if the shortest log has grown.
const MAX_TIMEOUT_RENEWALS: usize = 4;

/// A scheduled simulator event.
pub(crate) enum Event<M> {
    Tick(NodeId),
    CompareClocks(NodeId),
    Input {
        node: NodeId,
        input: Input,
    },
    /// An input from a peer. It is dropped unless the receiver runs the format that it was sent in.
    Sent {
        format: u64,
        to: NodeId,
        input: Input,
    },
    /// An input that is dropped if the node has crashed since the event was scheduled.
    InputForGeneration {
        node: NodeId,
        generation: u64,
        input: Input,
    },
    /// Work of a node's driver, which is dropped if the node has crashed since the event was scheduled.
    Work {
        node: NodeId,
        generation: u64,
        work: Work<M>,
    },
    Stream {
        from: NodeId,
        generation: u64,
        to: NodeId,
        id: String,
        bytes: Vec<u8>,
        state: Box<State<M>>,
    },
    Upgrade(UpgradeStep),
    Client,
    Fault(Fault),
    /// Performs a random membership action and schedules the next one.
    Operator,
    /// Performs a specific membership action, in response to an earlier event.
    MemberChange(MemberChange),
    StartJoiner {
        node: NodeId,
        disk: u64,
    },
}

/// What a node's driver does after a delay.
pub(crate) enum Work<M> {
    Wake,
    Written { number: u64, sync: bool },
    Apply,
    Fetch { fetch: u64, low: u64, high: u64 },
    MakeSnapshot { to: NodeId, at_least: u64 },
    Install,
    Converted(Box<State<M>>),
    Switch(Install),
}

/// A simulated cluster with its network, clients and event queue.
pub(crate) struct World<M> {
    pub(crate) seed: u64,
    pub(crate) now: u64,
    options: Options,
    pub(crate) plan: Plan,
    pub(crate) rng: Rng,
    pub(crate) nodes: BTreeMap<NodeId, Node<M>>,
    pub(crate) network: Network,
    /// The open connections, as (from, to) pairs. Both nodes have accepted each other's hello.
    pub(crate) connections: BTreeSet<(NodeId, NodeId)>,
    /// Pairs of nodes that have been connected at some point.
    pub(crate) met: BTreeSet<(NodeId, NodeId)>,
    pub(crate) clients: Clients,
    pub(crate) checks: Checks,
    /// The number of disks that have asked to join.
    pub(crate) joiner_disks: u64,
    pub(crate) upgrades: Upgrades,
    /// The cluster's epoch. Incremented when the cluster is recovered from a lost majority.
    pub(crate) epoch: u64,
    /// True once all initial voters have completed handshakes with each other.
    pub(crate) all_met: bool,
    pub(crate) events: BTreeMap<(u64, u64), Event<M>>,
    event_sequence: u64,
    /// If true, one more snapshot stream is silently lost even though the faults are healed.
    pub(crate) drop_next_snapshot: bool,
    /// True in the second phase, when no more faults are injected.
    pub(crate) healed: bool,
    /// The node that stays partitioned during the second phase, if any.
    pub(crate) isolated_node: Option<NodeId>,
    pub(crate) fingerprint: u64,
    event_log: Vec<String>,
}

impl<M: Machine> World<M> {
    pub(crate) fn new(seed: u64, options: Options) -> Self {
        let mut rng = Rng::new(seed);
        let mut plan = Plan::draw(&mut rng);
        if options.gray_failure.is_some() {
            plan.nodes = if seed.is_multiple_of(2) { 3 } else { 5 };
            plan.churn = None;
        }
        let ids: Vec<NodeId> = (1..=plan.nodes).collect();
        let mut checks = Checks::new(&ids);
        let mut nodes = BTreeMap::new();
        for id in &ids {
            let synchronous = rng.chance(plan.synchronous_permille);
            let incarnation = format!("disk {id}");
            let hello = Hello { cluster_id: CLUSTER.to_owned(), epoch: FIRST_EPOCH, node: *id, incarnation };
            let mut node = Node::new(plan.config_for(hello), &ids, synchronous);
            node.skew = i64::try_from(rng.below(plan.skew_ms + 1)).unwrap_or(0);
            node.system_clock = node.skew;
            nodes.insert(*id, node);
            let counters = &mut checks.counters;
            *(if synchronous { &mut counters.synchronous_nodes } else { &mut counters.threaded_nodes }) += 1;
        }
        let counters = &mut checks.counters;
        counters.runs = 1;
        *match plan.nodes {
            1 => &mut counters.runs_of_one,
            2 => &mut counters.runs_of_two,
            3 => &mut counters.runs_of_three,
            _ => &mut counters.runs_of_five,
        } = 1;
        counters.runs_with_churn = u64::from(plan.churn.is_some());
        Self {
            seed,
            now: 0,
            options,
            plan,
            rng,
            nodes,
            network: Network::default(),
            connections: BTreeSet::new(),
            met: BTreeSet::new(),
            clients: Clients::default(),
            checks,
            joiner_disks: 0,
            upgrades: Upgrades::default(),
            epoch: FIRST_EPOCH,
            all_met: false,
            events: BTreeMap::new(),
            event_sequence: 0,
            drop_next_snapshot: false,
            healed: false,
            isolated_node: None,
            fingerprint: 0,
            event_log: Vec::new(),
        }
    }

    /// Runs both phases of the simulation. A panic in a replica is reported as a violation.
    pub(crate) fn run(mut self) -> Result<Report, Violation> {
        let outcome = catch_unwind(AssertUnwindSafe(|| self.run_phases()));
        let message = match outcome {
            Ok(Ok(())) => {
                return Ok(Report {
                    last_index: self.checks.last_index,
                    fingerprint: self.fingerprint,
                    counters: self.checks.counters,
                    event_log: self.event_log,
                });
            }
            Ok(Err(Halt::Violation(message))) => message,
            Ok(Err(Halt::Died)) => unreachable!("node crashes are handled within each event"),
            Err(panic) => format!("panicked: {}", panic_message(&*panic)),
        };
        self.log_event(|| format!("VIOLATION: {message}"));
        Err(Violation { seed: self.seed, at: self.now, message, event_log: self.event_log })
    }

    fn run_phases(&mut self) -> Outcome {
        self.log_plan();
        for id in self.ids() {
            self.start(id)?;
            self.schedule(self.nodes[&id].config.tick_ms, Event::Tick(id));
        }
        self.schedule(300, Event::Client);
        if let Some(failure) = self.options.gray_failure {
            self.healed = true;
            return self.play_gray_failure(failure);
        }
        self.schedule(500, Event::Fault(Fault::Next));
        self.schedule(700, Event::Operator);
        let tick = self.nodes[&1].config.tick_ms;
        let end = self.options.ticks * tick;
        if let Some(outage) = self.plan.outage_ms {
            self.schedule(end.saturating_sub(outage), Event::Fault(Fault::Outage));
        }
        if self.rng.chance(UPGRADES_PERMILLE) || self.options.always_upgrades {
            for _ in 0..=self.rng.below(3) {
                let delay = self.rng.below(end);
                self.schedule(delay, Event::Upgrade(UpgradeStep::Release));
            }
        }
        self.run_until(end, |_| false)?;
        while !self.has_enough_activity() {
            ensure(self.now < end + MAX_PHASE_EXTENSION_MS, || format!("no node runs: {}", self.why_no_progress()))?;
            self.run_until(self.now + PHASE_EXTENSION_MS, |_| false)?;
        }
        self.heal()?;
        // Membership changes need extra time. Nodes must be detected as offline or healthy, and admitted one at a time.
        let timeout = if self.plan.churn.is_some() { CHURN_TIMEOUT_FACTOR } else { 1 };
        let timeout = HEAL_TICKS * tick * timeout;
        // A slow disk may take a long time to work through the entries that piled up while there was no majority. Keep
        // waiting as long as the shortest log grows.
        let mut last_shortest_log = None;
        for _ in 0..=MAX_TIMEOUT_RENEWALS {
            self.run_until(self.now + timeout, Self::has_recovered)?;
            if self.has_recovered() || last_shortest_log.replace(self.shortest_log()) >= Some(self.shortest_log()) {
                break;
            }
        }
        ensure(self.has_recovered(), || self.why_no_progress())?;
        self.audit()?;
        self.maybe_play_gray_failure()?;
        self.restore_older_disks()
    }

    /// Returns true if the fault phase has had enough faults and steps. A single-node cluster that is often down may
    /// need extra time to reach these counts.
    fn has_enough_activity(&self) -> bool {
        let counters = &self.checks.counters;
        counters.faults >= MIN_FAULTS && counters.steps >= self.options.ticks
    }

    pub(crate) fn run_until(&mut self, end: u64, done: impl Fn(&Self) -> bool) -> Outcome {
        while let Some(entry) = self.events.first_entry().filter(|entry| entry.key().0 <= end) {
            let ((at, _), event) = entry.remove_entry();
            self.now = at;
            ignore_crash(self.handle_event(event))?;
            if done(self) {
                return Ok(());
            }
        }
        self.now = end;
        Ok(())
    }

    /// Returns the IDs of all nodes, running or not, except retired ones.
    pub(crate) fn ids(&self) -> Vec<NodeId> {
        self.nodes.iter().filter(|(_, node)| !node.retired).map(|(id, _)| *id).collect()
    }

    pub(crate) fn schedule(&mut self, after: u64, event: Event<M>) {
        self.event_sequence += 1;
        self.events.insert((self.now + after, self.event_sequence), event);
    }

    /// Schedules work for a node's current generation.
    pub(crate) fn schedule_work(&mut self, after: u64, node: NodeId, work: Work<M>) {
        self.schedule(after, Event::Work { node, generation: self.nodes[&node].generation, work });
    }

    /// Schedules the arrival of something that one node sends to another.
    pub(crate) fn transmit(&mut self, after: u64, from: NodeId, to: NodeId, input: Input) {
        let format = self.nodes[&from].config.format;
        self.schedule(after, Event::Sent { format, to, input });
    }

    /// Appends a line to the event log, if the log is enabled.
    pub(crate) fn log_event(&mut self, line: impl FnOnce() -> String) {
        if self.options.record_events {
            self.event_log.push(format!("{:>7} ms  {}", self.now, line()));
        }
    }

    fn log_plan(&mut self) {
        let plan = self.plan.describe();
        self.log_event(|| plan);
        let modes: Vec<&str> =
            self.nodes.values().map(|node| if node.synchronous { "synchronous" } else { "threaded" }).collect();
        self.log_event(|| format!("nodes 1 to {}: {}", modes.len(), modes.join(", ")));
    }

    /// Starts a node. Does nothing if the node is already running or has to stay down.
    pub(crate) fn start(&mut self, id: NodeId) -> Outcome {
        let (seed, now) = (self.rng.next_u64(), self.now);
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let node = self.node(id);
        if node.is_up() || node.beyond_repair || node.retired || node.offline_until > now {
            return Ok(());
        }
        let effects = match node.start(seed, &logger, now) {
            Ok(effects) => effects,
            Err(error) => return self.on_start_error(id, &error),
        };
        self.checks.started(id, self.nodes[&id].disk.terms());
        ignore_crash(self.run_effects(id, effects).and_then(|feedback| self.feed_all(id, feedback)))?;
        if let Some(input) = self.roster_input(id) {
            self.feed(id, input)?;
        }
        self.dial_peers(id);
        Ok(())
    }

    /// Handles a node that refuses to start. This is a violation unless the node's disk is faulty.
    fn on_start_error(&mut self, id: NodeId, error: &OpenError) -> Outcome {
        let node = self.node(id);
        let damaged = node.disk.is_damaged();
        ensure(damaged || node.failure_expected, || format!("node {id} does not start: {error}"))?;
        node.beyond_repair = damaged;
        // A fault that has passed doesn't excuse the next refusal.
        node.failure_expected = node.disk.will_fail();
        self.checks.counters.starts_refused += 1;
        self.log_event(|| format!("node {id} refuses to start: {error}"));
        if !damaged {
            let delay = 100 + self.rng.below(500);
            self.schedule(delay, Event::Fault(Fault::Restart(id)));
        }
        Ok(())
    }

    pub(crate) fn node(&mut self, id: NodeId) -> &mut Node<M> {
        self.nodes.get_mut(&id).expect("nodes are never removed from the simulation")
    }

    fn alive(&self, id: NodeId, generation: u64) -> bool {
        self.nodes[&id].generation == generation && self.nodes[&id].is_up()
    }

    fn handle_event(&mut self, event: Event<M>) -> Outcome {
        match event {
            Event::Tick(id) if self.nodes[&id].retired => Ok(()),
            Event::Tick(id) => {
                self.schedule(self.nodes[&id].config.tick_ms, Event::Tick(id));
                self.tick(id)
            }
            Event::CompareClocks(id) => self.compare_clocks(id),
            Event::Input { node, input } => self.feed(node, input),
            Event::Sent { format, to, input } if self.nodes[&to].config.format == format => self.feed(to, input),
            Event::InputForGeneration { node, generation, input } if self.alive(node, generation) => {
                self.feed(node, input)
            }
            Event::Work { node, generation, work } if self.alive(node, generation) => self.do_work(node, work),
            Event::Stream { from, generation, to, id, bytes, state } => {
                let staged =
                    self.nodes[&to].is_up() && self.nodes[&to].config.format == state.applied.origin.mark.format;
                let input = Input::SnapshotSent { to, id, ok: staged };
                self.schedule(1, Event::InputForGeneration { node: from, generation, input });
                if staged { self.stage_snapshot(from, to, bytes, *state) } else { Ok(()) }
            }
            Event::Upgrade(step) => {
                self.upgrade(step);
                Ok(())
            }
            Event::Client => self.run_client(),
            Event::Fault(fault) => self.fault(fault),
            Event::Operator => self.run_operator(),
            Event::MemberChange(change) => self.change_members(change),
            Event::StartJoiner { node, disk } => self.start_joiner(node, disk),
            _ => Ok(()),
        }
    }

    fn do_work(&mut self, node: NodeId, work: Work<M>) -> Outcome {
        match work {
            Work::Wake => self.wake(node),
            Work::Written { number, sync } => self.finish_write(node, number, sync),
            Work::Apply => self.apply_next_batch(node),
            Work::Fetch { fetch, low, high } => self.fetch(node, fetch, low, high),
            Work::MakeSnapshot { to, at_least } => self.make_snapshot(node, to, at_least),
            Work::Install => self.finish_install(node).and_then(|inputs| self.feed_all(node, inputs)),
            Work::Converted(state) => self.finish_conversion(node, *state),
            Work::Switch(install) => self.switch_to(node, install).and_then(|inputs| self.feed_all(node, inputs)),
        }
    }

    /// Ticks a running node. Ticks missed during a pause are skipped (trap 23 in `tests/README.md`).
    fn tick(&mut self, id: NodeId) -> Outcome {
        if self.nodes[&id].paused_until > self.now || !self.nodes[&id].is_up() {
            return Ok(());
        }
        if self.now.is_multiple_of(DIAL_INTERVAL_MS) {
            self.dial_peers(id);
        }
        if self.now.is_multiple_of(COMPARE_CLOCKS_MS) {
            self.compare_clocks(id)?;
            self.report_links(id);
        }
        if self.now.is_multiple_of(ADVANCE_TIME_MS) {
            self.advance_cluster_time(id)?;
        }
        self.read_clock(id)?;
        self.feed(id, Input::Tick)
    }

    pub(crate) fn feed_all(&mut self, id: NodeId, inputs: impl IntoIterator<Item = Input>) -> Outcome {
        inputs.into_iter().try_for_each(|input| self.feed(id, input))
    }

    pub(crate) fn feed(&mut self, id: NodeId, input: Input) -> Outcome {
        self.deliver(id, Delivery::Input(input))
    }

    /// Adds a delivery to a node's inbox. A synchronous node processes the delivery immediately, unless the node is
    /// paused. A threaded node processes it after a short random delay.
    pub(crate) fn deliver(&mut self, id: NodeId, delivery: Delivery) -> Outcome {
        let (now, jitter) = (self.now, self.rng.below(3));
        let node = self.node(id);
        if !node.is_up() {
            return Ok(());
        }
        node.inbox.push(delivery);
        let delay = node.paused_until.saturating_sub(now) + if node.synchronous { 0 } else { jitter };
        if node.wake_scheduled {
            return Ok(());
        }
        if delay == 0 {
            return self.step(id);
        }
        node.wake_scheduled = true;
        // An indefinite pause has no wake-up time. The node is woken when the simulator ends the pause.
        if let Some(at) = now.checked_add(delay) {
            self.schedule_work(at - now, id, Work::Wake);
        }
        Ok(())
    }

    fn wake(&mut self, id: NodeId) -> Outcome {
        let now = self.now;
        let node = self.node(id);
        if node.paused_until > now {
            if node.paused_until < u64::MAX {
                let delay = node.paused_until - now;
                self.schedule_work(delay, id, Work::Wake);
            }
            return Ok(());
        }
        node.wake_scheduled = false;
        self.step(id)
    }

    /// Steps a node's replica with its whole inbox and executes the effects. Effects that finish immediately are fed
    /// back to the replica.
    fn step(&mut self, id: NodeId) -> Outcome {
        ensure(!self.node(id).stepping, || format!("node {id} is given something in the middle of a step"))?;
        self.node(id).stepping = true;
        let result = ignore_crash(self.drain_inbox(id));
        self.node(id).stepping = false;
        result
    }

    fn drain_inbox(&mut self, id: NodeId) -> Outcome {
        let deliveries = std::mem::take(&mut self.node(id).inbox);
        let mut inputs: Vec<Input> = deliveries.into_iter().filter_map(|delivery| self.stamp(id, delivery)).collect();
        let mut senders = Vec::new();
        while !inputs.is_empty() {
            let now = self.now;
            let Some(replica) = &mut self.node(id).replica else { return Ok(()) };
            for input in &inputs {
                if let Input::Message { from, .. } = input {
                    senders.push(*from);
                }
            }
            let effects = replica.step(inputs, now);
            self.checks.counters.steps += 1;
            self.record_messages(id, &senders)?;
            senders.clear();
            inputs = self.run_effects(id, effects)?;
            self.check_removed_leader(id)?;
        }
        Ok(())
    }
}

/// Treats a node's crash as success. The crash only ends that node's current work, and the simulation continues.
fn ignore_crash(outcome: Outcome) -> Outcome {
    match outcome {
        Err(Halt::Died) => Ok(()),
        other => other,
    }
}

fn panic_message(panic: &(dyn Any + Send)) -> &str {
    let owned = panic.downcast_ref::<String>().map(String::as_str);
    owned.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or("without a word")
}
