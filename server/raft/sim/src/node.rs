//! A simulated node: its replica and the state of its driver.

use std::collections::{BTreeMap, VecDeque};

use lectern_raft::{
    Applied, Batch, Committed, Config, Effect, Failpoint, Input, Mark, NodeId, OpenError, Origin, Persist, Replica,
    Role, RoleChange, Status, begin_run, bootstrap_log, bootstrap_state, membership::Roster, rng::Rng, state_directory,
};

use crate::{
    SimDisk,
    machine::{Machine, State},
    roster_ops::RosterOp,
};

/// The name of the state directory before any snapshot is installed.
const INITIAL_DIRECTORY: &str = "original";

/// A snapshot that the replica has accepted and that is waiting to be installed.
pub(crate) struct Install {
    pub(crate) id: String,
    pub(crate) index: u64,
    pub(crate) switch: Batch,
}

#[expect(clippy::large_enum_variant, reason = "nearly all items are inputs")]
pub(crate) enum Delivery {
    Input(Input),
    /// A command to propose. It gets its timestamp when the node takes it from the inbox.
    Propose {
        id: u64,
        kind: ProposalKind,
    },
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum ProposalKind {
    /// A client's request, identified by its number.
    Request(u64),
    /// Advances cluster time. At the start of a term, `since_ms` is the time of the last applied command.
    Time {
        since_ms: Option<i64>,
    },
    Roster(RosterOp),
}

/// A simulated node. [`Node::crash`] resets the volatile fields, and all other fields survive a crash.
#[allow(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(crate) struct Node<M> {
    pub(crate) config: Config,
    pub(crate) disk: SimDisk,
    pub(crate) replica: Option<Replica<SimDisk>>,
    /// If true, the node writes and applies entries immediately. Otherwise it simulates background threads.
    pub(crate) synchronous: bool,
    /// Incremented on every start and crash. Events scheduled for an earlier generation are dropped.
    pub(crate) generation: u64,
    pub(crate) paused_until: u64,
    pub(crate) slow_until: u64,
    /// Every write to the log takes at least this long.
    pub(crate) min_write_ms: u64,
    /// The current error of the system clock, in milliseconds.
    pub(crate) system_clock: i64,
    /// The error of the system clock when no fault is injected, in milliseconds.
    pub(crate) skew: i64,
    /// The error of the clock that stamps commands, in milliseconds.
    pub(crate) stamping_clock: i64,
    pub(crate) inbox: Vec<Delivery>,
    pub(crate) wake_scheduled: bool,
    /// True while the node is stepping its replica and executing the effects.
    pub(crate) stepping: bool,
    pub(crate) role: RoleChange,
    /// The last term in which this node, as leader, proposed the start-of-term command.
    pub(crate) opened_term: u64,
    /// The failpoint at which the node will crash, and how many more times the node must reach it for the crash to
    /// happen.
    pub(crate) armed_failpoint: Option<(Failpoint, u64)>,
    pub(crate) write_queue: VecDeque<Persist>,
    pub(crate) writer_busy: bool,
    pub(crate) apply_queue: VecDeque<Committed>,
    pub(crate) applier_busy: bool,
    pub(crate) installing: Option<Install>,
    pub(crate) state: State<M>,
    /// The durable content of each state directory.
    pub(crate) directories: BTreeMap<String, State<M>>,
    pub(crate) directory: String,
    pub(crate) checkpoints: BTreeMap<String, State<M>>,
    /// True if the node has lost its disk, including its votes and acknowledged entries. Peers must no longer trust the
    /// node.
    pub(crate) wiped: bool,
    /// True if an older copy has replaced the disk.
    pub(crate) rolled_back: bool,
    /// True if a disk fault was injected. The node is then allowed to stop, or to refuse to start, with an error
    /// message.
    pub(crate) failure_expected: bool,
    /// True if the node can no longer start, because the data on its disk is damaged.
    pub(crate) beyond_repair: bool,
    /// The node's previous disk, if it was wiped or rolled back.
    pub(crate) lost_disk: Option<SimDisk>,
    /// True if the node joined later, instead of being an initial voter.
    pub(crate) joined: bool,
    /// True if the node knows it was removed, or was abandoned in a recovery. It never starts again, and its number
    /// isn't reused.
    pub(crate) retired: bool,
    /// The node stays switched off until this time.
    pub(crate) offline_until: u64,
    /// The time at which the node, as leader, first committed an entry in its term.
    pub(crate) ready_since: u64,
    /// The last roster passed to the replica.
    pub(crate) reported_roster: Roster,
    /// The time of the last message from each peer.
    pub(crate) last_heard: BTreeMap<NodeId, u64>,
}

impl<M: Machine> Node<M> {
    /// Creates a node on an empty disk. `voters` lists the initial voters, or is empty for a node that joins later.
    pub(crate) fn new(config: Config, voters: &[NodeId], synchronous: bool) -> Self {
        let disk = SimDisk::new();
        bootstrap_log(&disk, &config.hello, voters).expect("bootstrapping an empty disk succeeds");
        let state = State::new(bootstrap_state(&disk).expect("a simulated disk does not fail"));
        Self {
            config,
            disk,
            replica: None,
            synchronous,
            generation: 0,
            paused_until: 0,
            slow_until: 0,
            min_write_ms: 0,
            system_clock: 0,
            skew: 0,
            stamping_clock: 0,
            inbox: Vec::new(),
            wake_scheduled: false,
            stepping: false,
            role: RoleChange { role: Role::Follower, term: 0, leader: 0, ready: false },
            opened_term: 0,
            armed_failpoint: None,
            write_queue: VecDeque::new(),
            writer_busy: false,
            apply_queue: VecDeque::new(),
            applier_busy: false,
            installing: None,
            directories: [(INITIAL_DIRECTORY.to_owned(), state.clone())].into(),
            state,
            directory: INITIAL_DIRECTORY.to_owned(),
            checkpoints: BTreeMap::new(),
            wiped: false,
            rolled_back: false,
            failure_expected: false,
            beyond_repair: false,
            lost_disk: None,
            joined: false,
            retired: false,
            offline_until: 0,
            ready_since: 0,
            reported_roster: Roster::default(),
            last_heard: BTreeMap::new(),
        }
    }

    /// Makes a new node run `format`, and gives its empty state that format.
    pub(crate) fn set_format(&mut self, format: u64) {
        self.config.format = format;
        self.state.applied.origin = Origin::founding(format);
        self.sync_state();
    }

    /// Starts the replica from the node's durable log and state.
    pub(crate) fn start(&mut self, seed: u64, logger: &slog::Logger, now: u64) -> Result<Vec<Effect>, OpenError> {
        self.directory = state_directory(&self.disk)?.unwrap_or_else(|| INITIAL_DIRECTORY.to_owned());
        let state = self.directories.get(&self.directory);
        self.state = state.expect("the state directory was synced before the log switched to it").clone();
        let directory = self.directory.clone();
        self.directories.retain(|name, _| *name == directory);
        if let Err(error) = begin_run(&self.disk, seed) {
            self.disk.crash(&mut Rng::new(seed));
            return Err(error);
        }
        let applied: Applied = self.state.applied.clone();
        let (replica, effects) = Replica::open(self.config.clone(), self.disk.clone(), applied, seed, logger, now)?;
        self.replica = Some(replica);
        self.generation += 1;
        self.paused_until = 0;
        self.stamping_clock = self.system_clock;
        self.opened_term = 0;
        self.failure_expected = self.disk.will_fail();
        Ok(effects)
    }

    /// Crashes the node, losing its volatile state and some unsynced writes. Returns the number of lost writes.
    pub(crate) fn crash(&mut self, rng: &mut Rng) -> u64 {
        self.replica = None;
        self.generation += 1;
        self.inbox.clear();
        self.wake_scheduled = false;
        self.armed_failpoint = None;
        self.write_queue.clear();
        self.apply_queue.clear();
        (self.writer_busy, self.applier_busy) = (false, false);
        self.installing = None;
        self.checkpoints.clear();
        self.role.role = Role::Follower;
        self.role.ready = false;
        self.last_heard.clear();
        if rng.chance(500) {
            // Half of the time, all of the state machine's writes happen to reach the disk.
            self.sync_state();
        }
        self.disk.crash(rng) as u64
    }

    /// Replaces the disk with an empty one, bootstrapped in the same way as the original.
    pub(crate) fn wipe(&mut self, voters: &[NodeId]) {
        let mut config = self.config.clone();
        config.hello.incarnation.push_str(", replaced");
        let voters = if self.joined { &[] } else { voters };
        let mut fresh = Self::new(config, voters, self.synchronous);
        (fresh.generation, fresh.wiped, fresh.joined, fresh.offline_until) =
            (self.generation, true, self.joined, self.offline_until);
        (fresh.system_clock, fresh.skew) = (self.system_clock, self.skew);
        fresh.set_format(self.config.format);
        fresh.lost_disk = Some(std::mem::take(&mut self.disk));
        *self = fresh;
    }

    /// Returns true if the entry is durable on the node's current disk, or was durable on the disk that it lost.
    pub(crate) fn has_stored(&self, index: u64, term: u64) -> bool {
        [Some(&self.disk), self.lost_disk.as_ref()].into_iter().flatten().any(|disk| disk.holds(index, term))
    }

    /// Returns true if the node's state has this mark. A node that has moved on to a later format, or has lost its
    /// disk, may have had it.
    pub(crate) fn has_held(&self, mark: Mark) -> bool {
        let own = self.state.applied.origin.mark;
        own == mark || own.format > mark.format || self.wiped
    }

    pub(crate) fn sync_state(&mut self) {
        self.directories.insert(self.directory.clone(), self.state.clone());
    }

    pub(crate) fn is_up(&self) -> bool {
        self.replica.is_some()
    }

    /// Returns the replica's status, unless the node is down.
    pub(crate) fn status(&self) -> Option<Status> {
        self.replica.as_ref().map(Replica::status)
    }

    /// Returns true if the node is the leader in `term`. A crashed node is never a leader.
    pub(crate) fn leads_in(&self, term: u64) -> bool {
        self.role.role == Role::Leader && self.role.term == term
    }

    /// Returns true if the node's data is lost or corrupt.
    pub(crate) fn is_damaged(&self) -> bool {
        self.wiped || self.beyond_repair || self.disk.is_damaged()
    }

    /// Drains the write queue into one batch. Returns the last write's number, whether a sync is needed, and the batch.
    pub(crate) fn merge_writes(&mut self) -> Option<(u64, bool, Batch)> {
        let last = self.write_queue.back().map(|persist| persist.number)?;
        let mut merged = Batch::default();
        let mut sync = false;
        for persist in self.write_queue.drain(..) {
            sync |= persist.must_sync;
            merged.append(persist.batch);
        }
        Some((last, sync, merged))
    }
}
