//! An in-memory cluster that is fully controlled by a test script. Messages are queued until the script delivers them.
//! Writes become durable either immediately or when the script says so.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use lectern_raft::{
    Applied, Batch, Committed, CommittedKind, Config, Disk, Effect, Greeting, Hello, Input, Mark, NodeId, Origin,
    Persist, Replica, Reply, SimDisk, SnapshotMeta, Trust, bootstrap_log, bootstrap_state, describe_message,
    encode_conf_state, finish_recovery,
    membership::{Roster, RosterError, Settings},
    preview_recovery, read_entries, recover,
    rng::Rng,
    state_directory,
};

/// A message or snapshot that has been sent but not yet delivered.
#[expect(clippy::large_enum_variant, reason = "a script has few messages in flight")]
pub enum InFlight {
    Message(Vec<u8>),
    Snapshot { id: String, bytes: Vec<u8>, state: State },
}

/// A node's applied state.
#[derive(Clone, Default)]
pub struct State {
    pub applied: Applied,
    pub commands: Vec<String>,
    pub roster: Roster,
}

impl State {
    fn initial(disk: &SimDisk) -> Self {
        let applied = bootstrap_state(disk).unwrap();
        let mut roster = Roster::default();
        roster.apply_conf_state(&applied.conf_state);
        Self { applied, commands: Vec::new(), roster }
    }
}

pub struct Node {
    pub config: Config,
    pub disk: SimDisk,
    pub replica: Option<Replica<SimDisk>>,
    pub state: State,
    checkpoints: BTreeMap<String, State>,
    staged: BTreeMap<String, State>,
    /// The inputs to pass to the replica once its snapshot is installed.
    installing: Vec<Input>,
    /// The ID of the last checkpoint that this node sent.
    pub last_sent_checkpoint: String,
    pub write_queue: VecDeque<Persist>,
}

#[derive(Default)]
#[allow(clippy::struct_excessive_bools)] // Each bool is an independent script option.
pub struct Cluster {
    pub nodes: BTreeMap<NodeId, Node>,
    pub queue: VecDeque<(NodeId, NodeId, InFlight)>,
    pub partitioned: BTreeSet<NodeId>,
    /// If true, writes only complete on the script's `persist` command.
    pub manual_writes: bool,
    /// Nodes with slow disks. Their writes only complete on the `persist` command, or when the script makes the disk
    /// fast again.
    pub slow: BTreeSet<NodeId>,
    /// If true, snapshots are silently dropped in transit.
    pub lose_snapshots: bool,
    /// If true, snapshot installs only complete on the script's `install` command.
    pub manual_installs: bool,
    /// If true, membership timeouts are shortened from minutes or hours to seconds.
    pub short_timeouts: bool,
    pub now: u64,
    last_request_id: u64,
    last_run_id: u64,
    /// The copies that the script has made of nodes' disks.
    pub images: BTreeMap<NodeId, (SimDisk, State)>,
    last_checkpoint_id: u64,
    pub output: String,
}

/// A test fails if this many messages are delivered without a tick. That many messages mean that the cluster is stuck
/// in a message loop.
const MAX_DELIVERIES: usize = 50_000;

/// Connection IDs that distinguish an initial hello (`DIALED`) from the reply (`ANSWERED`).
const DIALED: u64 = 1;
const ANSWERED: u64 = 2;

pub fn hello(node: NodeId) -> Hello {
    Hello { cluster_id: "golden".into(), epoch: 1, node, incarnation: format!("disk-{node}") }
}

impl Cluster {
    pub fn print(&mut self, line: impl AsRef<str>) {
        self.output += line.as_ref();
        self.output.push('\n');
    }

    pub fn add(&mut self, id: NodeId, voters: &[NodeId], adjust: impl FnOnce(&mut Config)) {
        let mut config = Config::new(hello(id));
        // Announce commits immediately, so that scripts don't have to wait for heartbeats.
        config.announces_commits = true;
        if self.short_timeouts {
            config.membership = short_timeout_settings();
        }
        adjust(&mut config);
        let disk = SimDisk::new();
        bootstrap_log(&disk, &config.hello, voters).unwrap();
        let state = State::initial(&disk);
        let node = Node {
            config,
            disk,
            replica: None,
            state,
            checkpoints: BTreeMap::new(),
            staged: BTreeMap::new(),
            installing: Vec::new(),
            last_sent_checkpoint: String::new(),
            write_queue: VecDeque::new(),
        };
        self.nodes.insert(id, node);
    }

    pub fn start(&mut self, id: NodeId) -> Result<(), String> {
        self.start_without_clocks(id)?;
        self.compare_clocks(id, None, 0);
        Ok(())
    }

    pub fn start_without_clocks(&mut self, id: NodeId) -> Result<(), String> {
        let now = self.now;
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let node = self.nodes.get_mut(&id).unwrap();
        self.last_run_id += 1;
        lectern_raft::begin_run(&node.disk, self.last_run_id).map_err(|error| error.to_string())?;
        let opened =
            Replica::open(node.config.clone(), node.disk.clone(), node.state.applied.clone(), id, &logger, now);
        let (replica, effects) = opened.map_err(|error| error.to_string())?;
        node.replica = Some(replica);
        let roster = node.state.roster.clone();
        self.run_effects(id, effects);
        self.feed(id, vec![Input::Roster(roster)]);
        Ok(())
    }

    /// Recovers a stopped node as a single-node cluster with a new epoch.
    pub fn recover(&mut self, id: NodeId, epoch: u64) -> Result<(), String> {
        let node = self.nodes.get_mut(&id).unwrap();
        let warning = preview_recovery(&node.disk, &node.state.applied).map_err(|error| error.to_string())?.warning();
        let recovery = recover(&node.disk, &node.state.applied, epoch).map_err(|error| error.to_string())?;
        node.config.hello = recovery.identity;
        node.state.roster.apply_recovery(&recovery.conf_state);
        node.state.applied.conf_state = recovery.conf_state;
        finish_recovery(&node.disk).map_err(|error| error.to_string())?;
        self.print(warning);
        Ok(())
    }

    /// Sends a hello from one node to another, which replies if it accepts the hello.
    pub fn dial(&mut self, from: NodeId, to: NodeId) {
        let greeting = self.greeting(from, to, false);
        self.feed(to, vec![Input::Hello { connection: DIALED, greeting }]);
    }

    pub fn greeting(&self, id: NodeId, to: NodeId, welcomed: bool) -> Greeting {
        let node = &self.nodes[&id];
        let status = node.replica.as_ref().map(Replica::status);
        let extract = |status: lectern_raft::Status| (status.configured_at, status.is_member(), status.durable_index);
        let (configured_at, member, durable) = status.map_or((0, false, 0), extract);
        let history = node.replica.as_ref().map_or_default(|replica| replica.histories().for_peer(to));
        Greeting { hello: node.config.hello.clone(), configured_at, member, durable, welcomed, history }
    }

    /// Simulates a clock comparison in which node `id`'s clock is `ahead_ms` ahead. The clock is compared with the peer
    /// given in `with`, or with all peers if `with` is `None`.
    pub fn compare_clocks(&mut self, id: NodeId, with: Option<NodeId>, ahead_ms: i64) {
        let is_included = |other: NodeId| other != id && with.is_none_or(|with| with == other);
        let others: Vec<NodeId> = self.nodes.keys().copied().filter(|other| is_included(*other)).collect();
        let trust = Trust::Continuous;
        for peer in others {
            self.feed(id, vec![Input::ClockOffset { peer, offset_ms: -ahead_ms, trust }]);
            self.feed(peer, vec![Input::ClockOffset { peer: id, offset_ms: ahead_ms, trust }]);
        }
    }

    /// Crashes a node, losing its unsynced writes and its queued messages.
    pub fn crash(&mut self, id: NodeId) {
        let node = self.nodes.get_mut(&id).unwrap();
        node.replica = None;
        node.write_queue.clear();
        node.disk.crash(&mut Rng::new(0));
        self.queue.retain(|(from, to, _)| *from != id && *to != id);
    }

    pub fn next_request_id(&mut self) -> u64 {
        self.last_request_id += 1;
        self.last_request_id
    }

    pub fn feed(&mut self, id: NodeId, inputs: Vec<Input>) {
        let now = self.now;
        let Some(replica) = self.nodes.get_mut(&id).and_then(|node| node.replica.as_mut()) else { return };
        let effects = replica.step(inputs, now);
        self.run_effects(id, effects);
    }

    fn run_effects(&mut self, id: NodeId, effects: Vec<Effect>) {
        let mut feedback = Vec::new();
        for effect in effects {
            feedback.append(&mut self.run_effect(id, effect));
        }
        if !feedback.is_empty() {
            self.feed(id, feedback);
        }
    }

    fn switch_state(&mut self, id: NodeId, snapshot: String, switch: &Batch) -> Vec<Input> {
        let node = self.nodes.get_mut(&id).unwrap();
        node.state = node.staged.remove(&snapshot).unwrap();
        node.disk.write(switch).unwrap();
        node.disk.sync().unwrap();
        assert_eq!(state_directory(&node.disk), Ok(Some(snapshot.clone())));
        let roster = node.state.roster.clone();
        let origin = node.state.applied.origin;
        node.installing = vec![Input::SnapshotInstalled { id: snapshot, origin }, Input::Roster(roster)];
        if self.manual_installs { Vec::new() } else { self.finish_install(id) }
    }

    fn run_effect(&mut self, id: NodeId, effect: Effect) -> Vec<Input> {
        match effect {
            Effect::Persist(persist) => return self.persist(id, persist).into_iter().collect(),
            Effect::Send { to, bytes, .. } => self.queue.push_back((id, to, InFlight::Message(bytes))),
            Effect::Apply(entries) => return self.apply(id, entries),
            Effect::FetchEntries { fetch, low, high } => {
                self.print(format!("n{id} fetches entries {low}..{high}"));
                let result = read_entries(&self.nodes[&id].disk, low, high).map_err(|problem| problem.to_string());
                return vec![Input::EntriesFetched { fetch, result }];
            }
            Effect::MakeSnapshot { to, at_least } => return vec![self.make_snapshot(id, to, at_least)],
            Effect::SendSnapshot { to, id: snapshot, bytes } => {
                let state = self.nodes.get_mut(&id).unwrap().checkpoints.remove(&snapshot).unwrap();
                self.print(format!("n{id} sends n{to} a snapshot of {}", state.applied.index));
                self.nodes.get_mut(&id).unwrap().last_sent_checkpoint.clone_from(&snapshot);
                if !self.lose_snapshots {
                    self.queue.push_back((id, to, InFlight::Snapshot { id: snapshot, bytes, state }));
                }
            }
            Effect::Install { id: snapshot, index, switch, .. } => {
                self.print(format!("n{id} installs a snapshot of {index}"));
                return self.switch_state(id, snapshot, &switch);
            }
            Effect::Convert { mark } => {
                self.print(format!("n{id} converts its state of {}", mark.index));
                let node = self.nodes.get_mut(&id).unwrap();
                let mut converted = node.state.clone();
                converted.applied.origin = Origin { mark, is_tentative: true };
                node.staged.insert("converted".into(), converted);
                return vec![Input::Converted { id: "converted".into() }];
            }
            Effect::SwitchState { id: staged, index, switch } => {
                let Mark { term, .. } = self.nodes[&id].staged[&staged].applied.origin.mark;
                self.print(format!("n{id} switches to a state of {index}, converted in term {term}"));
                return self.switch_state(id, staged, &switch);
            }
            Effect::DiscardSnapshot { id: snapshot } => {
                self.print(format!("n{id} discards a snapshot"));
                let node = self.nodes.get_mut(&id).unwrap();
                node.checkpoints.remove(&snapshot);
                node.staged.remove(&snapshot);
            }
            Effect::Compact { through, batch } => {
                self.print(format!("n{id} compacts through {through}"));
                self.nodes[&id].disk.write(&batch).unwrap();
                return vec![Input::Compacted { through }];
            }
            Effect::Welcome { connection, peer, result } => {
                let accepted = result.is_ok();
                let answer = result.map_or_else(
                    |rejection| {
                        format!("refuses it{}: {}", if rejection.removed { " for good" } else { "" }, rejection.reason)
                    },
                    |_| "accepts it".to_owned(),
                );
                self.print(format!("n{id} heard hello of n{peer} and {answer}"));
                if accepted && connection == DIALED {
                    let greeting = self.greeting(id, peer, true);
                    self.feed(peer, vec![Input::Hello { connection: ANSWERED, greeting }]);
                }
            }
            Effect::Disconnect { peer } => self.print(format!("n{id} closes the connection of n{peer}")),
            Effect::MoveClock { by_ms } => self.print(format!("n{id} moves its clock by {by_ms} ms")),
            Effect::Reply(reply) => self.reply(id, &reply),
            Effect::RoleChanged(change) => self.print(format!(
                "n{id} {:?} term {} leader {}{}",
                change.role,
                change.term,
                change.leader,
                if change.ready { " ready" } else { "" }
            )),
            Effect::Stop(reason) => self.print(format!("n{id} STOPS: {reason}")),
        }
        Vec::new()
    }

    fn persist(&mut self, id: NodeId, persist: Persist) -> Option<Input> {
        if let Some(from) = persist.truncate_from {
            self.print(format!("n{id} replaces its log from {from} on"));
        }
        let node = self.nodes.get_mut(&id).unwrap();
        if !self.manual_writes && !self.slow.contains(&id) {
            node.disk.write(&persist.batch).unwrap();
            if persist.must_sync {
                node.disk.sync().unwrap();
            }
            return Some(Input::Persisted(persist.number));
        }
        let entries = persist.entries().iter().map(|entry| entry.index.to_string()).collect::<Vec<_>>().join(" ");
        let vote =
            persist.hard_state.as_ref().map_or(String::new(), |hard| format!(" term {} vote {}", hard.term, hard.vote));
        let line = format!("n{id} writes entries [{entries}]{vote}{}", if persist.must_sync { " (sync)" } else { "" });
        node.write_queue.push_back(persist);
        self.print(line);
        None
    }

    /// Makes the node's queued writes durable, and notifies its replica.
    pub fn finish_writes(&mut self, id: NodeId) {
        let node = self.nodes.get_mut(&id).unwrap();
        let mut last = None;
        for persist in node.write_queue.drain(..) {
            node.disk.write(&persist.batch).unwrap();
            last = Some(Input::Persisted(persist.number));
        }
        node.disk.sync().unwrap();
        self.feed(id, last.into_iter().collect());
    }

    /// Completes a snapshot install. Returns the inputs that report this to the replica.
    pub fn finish_install(&mut self, id: NodeId) -> Vec<Input> {
        std::mem::take(&mut self.nodes.get_mut(&id).unwrap().installing)
    }

    fn apply(&mut self, id: NodeId, entries: Vec<Committed>) -> Vec<Input> {
        let mut last = None;
        let before = self.nodes[&id].state.roster.clone();
        for Committed { index, term, kind, proposal } in entries {
            let state = &mut self.nodes.get_mut(&id).unwrap().state;
            assert_eq!(index, state.applied.index + 1, "entries are applied in order");
            (state.applied.index, state.applied.term) = (index, term);
            let description = match kind {
                CommittedKind::Command(data) => {
                    let command = String::from_utf8_lossy(&data).into_owned();
                    let outcome = apply_roster_command(&mut state.roster, &command).unwrap_or_else(|| {
                        state.commands.push(command.clone());
                        String::new()
                    });
                    format!("{command:?}{outcome}")
                }
                CommittedKind::Empty => "nothing".to_owned(),
                CommittedKind::Settled => {
                    state.applied.origin.is_tentative = false;
                    "the settlement".to_owned()
                }
                CommittedKind::Configuration(conf) => {
                    state.applied.conf_state = conf.clone();
                    state.roster.apply_conf_state(&conf);
                    format!(
                        "voters {:?} outgoing {:?} learners {:?}{}",
                        conf.voters,
                        conf.voters_outgoing,
                        conf.learners,
                        if conf.auto_leave { " leaving by itself" } else { "" }
                    )
                }
            };
            let request_suffix = proposal.map_or(String::new(), |request| format!(" (request {request})"));
            self.print(format!("n{id} applies {index}@{term} {description}{request_suffix}"));
            last = Some(Input::Applied { index });
        }
        let roster = self.nodes[&id].state.roster.clone();
        let changed = (roster != before).then_some(Input::Roster(roster));
        changed.into_iter().chain(last).collect()
    }

    fn make_snapshot(&mut self, id: NodeId, to: NodeId, at_least: u64) -> Input {
        self.last_checkpoint_id += 1;
        let name = format!("checkpoint-{}", self.last_checkpoint_id);
        let node = self.nodes.get_mut(&id).unwrap();
        let state = node.state.clone();
        assert!(state.applied.index >= at_least);
        let (index, term) = (state.applied.index, state.applied.term);
        let conf_state = encode_conf_state(&state.applied.conf_state);
        node.checkpoints.insert(name.clone(), state);
        Input::SnapshotMade { to, result: Ok(SnapshotMeta { id: name, index, term, conf_state }) }
    }

    fn reply(&mut self, id: NodeId, reply: &Reply) {
        let line = match reply {
            Reply::Appended { id: request, index, term } => format!("request {request} is at {index}@{term}"),
            Reply::ProposalRefused { id: request, why } => format!("request {request} is refused: {why:?}"),
            Reply::OutcomeUnknown { id: request } => format!("request {request} has an unknown outcome"),
            Reply::ReadReady { id: request, index } => {
                let applied = self.nodes[&id].state.applied.index;
                assert!(applied >= *index, "trap 14");
                format!("read {request} may read at {index}")
            }
            Reply::ReadRefused { id: request, why } => format!("read {request} is refused: {why:?}"),
        };
        self.print(format!("n{id} {line}"));
    }

    /// Delivers the queued messages for which `matches` returns true, until no matching messages are left. Messages
    /// that are queued during the call are delivered too if they match.
    pub fn deliver(&mut self, matches: impl Fn(NodeId, NodeId, &str) -> bool) {
        let (mut at, mut delivered) = (0, 0);
        while at < self.queue.len() {
            delivered += 1;
            assert!(delivered < MAX_DELIVERIES, "the cluster never stops sending messages");
            let (from, to, message) = &self.queue[at];
            if !matches(*from, *to, &describe(message)) {
                at += 1;
                continue;
            }
            let (from, to, message) = self.queue.remove(at).unwrap();
            if self.partitioned.contains(&from) || self.partitioned.contains(&to) || !self.nodes.contains_key(&to) {
                continue;
            }
            match message {
                InFlight::Message(bytes) => self.feed(to, vec![Input::Message { from, bytes }]),
                InFlight::Snapshot { id, bytes, state } => {
                    self.feed(from, vec![Input::SnapshotSent { to, id, ok: true }]);
                    let id = format!("staged-{}", state.applied.index);
                    self.nodes.get_mut(&to).unwrap().staged.insert(id.clone(), state);
                    self.feed(to, vec![Input::SnapshotStaged { id, from, bytes }]);
                }
            }
        }
    }
}

/// Applies a roster command: `enrol DISK`, `remove N`, `drain N` or `restore N`. Returns a description of the result,
/// or `None` if `command` isn't a roster command.
fn apply_roster_command(roster: &mut Roster, command: &str) -> Option<String> {
    let (verb, object) = command.split_once(' ')?;
    let node = || object.parse::<NodeId>().unwrap();
    let outcome: Result<NodeId, RosterError> = match verb {
        "enrol" => roster.enrol(object, Vec::new()),
        "remove" => roster.remove(node()).map(|()| node()),
        "drain" => roster.drain(node(), true).map(|()| node()),
        "restore" => roster.drain(node(), false).map(|()| node()),
        _ => return None,
    };
    Some(outcome.map_or_else(|refusal| format!(": {refusal}"), |node| format!(": node {node}")))
}

fn short_timeout_settings() -> Settings {
    Settings {
        settle_ms: 1_000,
        lag_ms: 100,
        ready_ms: 1_000,
        degraded_ms: 2_000,
        replace_ms: 5_000,
        forget_ms: 20_000,
        retry_ms: 500,
        ..Settings::default()
    }
}

pub fn describe(message: &InFlight) -> String {
    match message {
        InFlight::Message(bytes) => describe_message(bytes),
        InFlight::Snapshot { bytes, .. } => format!("{} with its files", describe_message(bytes)),
    }
}
