//! Node startup and shutdown.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicU64, Ordering};
use std::sync::mpsc::channel;
use std::sync::{Arc, Mutex, OnceLock};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};
use std::{fs, io};

use lectern_lms::{lookup, migrations};
use lectern_proto::v1::Membership;
use lectern_raft::{
    Applied, Disk, Identity, Input, OpenError, Replica, Role, RoleChange, decode_conf_state, encode_conf_state,
};
use tokio::net::TcpListener;
use tokio::runtime::Handle;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::{Semaphore, watch};

use super::apply_thread::Applier;
use super::chunk_pace::ChunkPace;
use super::deletion_guard::DeletionGuard;
use super::draft_pace::DraftPace;
use super::fetcher::Fetcher;
use super::flusher::Flusher;
use super::inbox::Batching;
use super::leader_contact::LeaderContact;
use super::log_writer::LogWriter;
use super::purger::Purger;
use super::raft_thread::RaftThread;
use super::scrub::Scrubber;
use super::snapshots::SnapshotWorker;
use super::stats::Sizes;
use super::{
    COMMAND_BYTES_IN_FLIGHT, Events, Inbox, MAX_COMMAND_BYTES, MAX_WAITING_CALLS, Member, Members, Node, Pending,
    Readers, Shared, StateHandle, StatusBoard, disk_monitor, fork_guard, history, leader_tasks,
};
use crate::backup::{JobStatus, last_backup};
use crate::cluster_identity::{self, ClusterIdentity};
use crate::config::{Config, ConfigError};
use crate::conversion::{self, ConversionError, DATA_FORMAT};
use crate::descriptors::Descriptors;
use crate::init::InitError;
use crate::peer::{self, Hub, PeerAddresses, PeerKey};
use crate::store::{
    AppliedMeta, Caches, DataDir, DiskProblem, INITIAL_STATE, LogDb, NodeDisk, StateDb, StateWrite, StoreProblem,
};
use crate::throttle::Throttle;
use crate::tls::{self, Tls};
use crate::wall_clock::WallClock;
use crate::{clock_source, former_cluster, logging, mail, metrics};

/// An error that prevents a node from starting.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// The configuration is invalid.
    #[error(transparent)]
    Config(#[from] ConfigError),
    /// The data directory couldn't be opened or written.
    #[error(transparent)]
    Disk(#[from] DiskProblem),
    /// The cluster's genesis couldn't be loaded.
    #[error(transparent)]
    Genesis(#[from] InitError),
    /// The TLS certificates couldn't be loaded, or don't belong to this node.
    #[error(transparent)]
    Tls(#[from] lectern_tls::MaterialError),
    /// The state's tables couldn't be read.
    #[error(transparent)]
    Tables(#[from] lectern_lms::StoreError),
    /// The state was written by an incompatible release.
    #[error(transparent)]
    Conversion(#[from] ConversionError),
    /// This node's data was found to have diverged from the other nodes'.
    #[error("this node must not be started again on its data directory: {0}")]
    Diverged(String),
    /// An OS operation failed, such as spawning a thread or getting random numbers.
    #[error("the system refused: {0}")]
    System(#[from] io::Error),
}

impl StartError {
    /// Returns true if starting again can't help. A missing log doesn't count, because its disk may be mounted later.
    pub(crate) fn is_permanent(&self) -> bool {
        matches!(
            self,
            Self::Diverged(_) | Self::Conversion(ConversionError::TooNew { .. } | ConversionError::TooOld(_))
        )
    }
}

/// A running node.
pub struct Running {
    node: Node,
    identity: Identity,
    log: LogDb,
    threads: Vec<JoinHandle<()>>,
    longest_election: Duration,
    data: Arc<DataDir>,
}

/// A node's open databases and the metadata loaded from them.
struct Opened {
    data: Arc<DataDir>,
    caches: Caches,
    log: LogDb,
    identity: Identity,
    cluster_identity: ClusterIdentity,
    state: Arc<StateDb>,
    meta: AppliedMeta,
    members: Members,
}

/// Opens the data directory, starts the node's threads, and serves peers on `peer_listener`. Returns once the node is
/// running, possibly before a leader is known. Must be called within a Tokio runtime.
pub fn start(config: &Config, peer_listener: TcpListener) -> Result<Running, StartError> {
    // The peers' thread registers the socket with its own runtime.
    let peer_listener = peer_listener.into_std()?;
    let opened = open(config)?;
    let runtime = Handle::current();
    conversion::require_supported(&opened.state)?;
    let cluster = lookup::cluster(&opened.state.newest())?;
    let peer_addresses =
        PeerAddresses { known: opened.cluster_identity.members(), configured: config.peer_addresses()? };
    let tls = load_tls(config, &opened, &runtime)?;
    let shared = build_shared(config, &opened, tls)?;
    shared.set_applied_time(cluster.now_ms);
    shared.board.set_applied(opened.meta.index, cluster.feature_level);
    shared.board.set_predecessors(lookup::predecessors(&opened.state.newest())?);
    let peer_runtime = crate::own_thread::start("peers")?;
    let identity = opened.identity.clone();
    let hub = Hub::new(shared.clone(), opened.data.clone(), identity, peer_addresses, peer_runtime.clone());
    // Queue the roster first, so that the replica knows the members from the start.
    shared.inbox.push(Input::Roster(opened.members.roster().clone()));
    hub.update_members(&opened.members);
    history::record_start(&shared);
    let threads = spawn_threads(config, &opened, &shared, &hub, &runtime)?;
    let node = Node { shared };
    peer_runtime.spawn(serve_peers(hub.clone(), peer_listener));
    runtime.spawn(leader_tasks::run(node.clone(), opened.cluster_identity.genesis()));
    runtime.spawn(history::run(node.clone()));
    runtime.spawn(leader_tasks::report_reachability(node.clone()));
    runtime.spawn(tls::renewal::run(node.clone(), config.clone()));
    if let Some(settings) = &config.mail {
        runtime.spawn(mail::run(node.clone(), settings.clone()));
    }
    runtime.spawn(measure_sizes(node.clone(), opened.data.clone(), opened.log.clone()));
    runtime.spawn(super::queue_metrics::run(node.clone()));
    runtime.spawn(disk_monitor::watch(node.clone(), opened.data.clone(), config.limits.disk_reserve_mib << 20));
    let longest_election =
        Duration::from_millis(config.timing.tick_ms.saturating_mul(u64::from(config.timing.election_ticks_max)));
    Ok(Running { node, identity: opened.identity, log: opened.log, threads, longest_election, data: opened.data })
}

impl Running {
    /// Returns a node handle for the services.
    pub fn node(&self) -> Node {
        self.node.clone()
    }

    /// Returns this node's identity.
    pub fn identity(&self) -> &Identity {
        &self.identity
    }

    /// Starts the checks that end the process if the node's files are deleted, or if the cluster that it replaced still
    /// runs. Call this before serving clients.
    pub(crate) async fn guard(&self) {
        self.node.shared.deletion_guard.get_or_init(|| DeletionGuard::new(self.data.clone(), self.identity.clone()));
        fork_guard::start(self.node(), self.data.clone()).await;
    }

    /// Stops accepting proposals and transfers leadership to the most up-to-date node. Waits at most one election
    /// timeout. Earlier proposals still get their responses.
    pub async fn hand_over(&self) {
        let shared = &self.node.shared;
        shared.stopping.store(true, Ordering::Release);
        if self.node.leads() {
            shared.inbox.push(Input::Transfer { to: None });
            let mut changed = self.node.status_changed();
            let handed_over = async { while self.node.leads() && changed.changed().await.is_ok() {} };
            if tokio::time::timeout(self.longest_election, handed_over).await.is_err() {
                tracing::info!("no other node took over the leadership in time");
            }
        }
    }

    /// Stops the threads, then syncs the state and the log to disk.
    pub async fn shutdown(self) -> Result<(), StartError> {
        self.node.shared.stopping.store(true, Ordering::Release);
        self.node.shared.stopped.store(true, Ordering::Release);
        let Self { node, log, threads, .. } = self;
        let ended = tokio::task::spawn_blocking(move || {
            history::record_stop(&node.shared);
            for thread in threads {
                // Ignore the result: a panic in any thread aborts the process.
                let _ended = thread.join();
            }
            node.shared.state.current().sync()?;
            log.sync().map_err(OpenError::from)?;
            Ok::<(), DiskProblem>(())
        });
        Ok(ended.await.map_err(io::Error::other)??)
    }
}

fn open(config: &Config) -> Result<Opened, StartError> {
    if let Ok(why) = fs::read_to_string(config.data_dir.join(lectern_client::setup::local_operator::STOP_REASON)) {
        return Err(StartError::Diverged(why));
    }
    if !config.data_dir.join("log").is_dir() {
        return Err(DiskProblem::from(OpenError::NotBootstrapped).into());
    }
    let open_files = Descriptors::claim().map_err(io::Error::other)?.per_database;
    let caches = Caches::new(config.limits.cache_mib << 20, config.limits.write_buffer_mib << 20);
    let caches = caches.with_open_files(open_files);
    let caches = caches.with_write_limit(config.limits.background_mib_per_second(), &config.data_dir);
    crate::store::log_library();
    let NodeDisk { data, log, identity } = NodeDisk::open(&config.data_dir, &caches)?;
    let identity = identity.ok_or(OpenError::NotBootstrapped).map_err(DiskProblem::from)?;
    let cluster_identity = ClusterIdentity::load(&data)?;
    cluster_identity::write_operator_key(&data, &cluster_identity.keys()).map_err(DiskProblem::from)?;
    let (state, meta, members) = open_state(&data, &log, &caches)?;
    Ok(Opened { data: Arc::new(data), caches, log, identity, cluster_identity, state: Arc::new(state), meta, members })
}

/// Opens the state directory that the log refers to, and deletes all other state directories. A new state is
/// initialized with the cluster's bootstrap configuration.
pub(crate) fn open_state(
    data: &DataDir,
    log: &LogDb,
    caches: &Caches,
) -> Result<(StateDb, AppliedMeta, Members), DiskProblem> {
    let name = lectern_raft::state_directory(log)?;
    data.sweep(name.as_deref().unwrap_or(INITIAL_STATE))?;
    let state = StateDb::open(&data.state(name.as_deref().unwrap_or(INITIAL_STATE)), caches)?;
    lectern_raft::require_applied(log, state.highest_applied()?)?;
    let mut meta = state.meta()?;
    if name.is_none() && meta.index == 0 {
        let bootstrap = lectern_raft::bootstrap_state(log)?;
        meta.index = bootstrap.index;
        meta.term = bootstrap.term;
        meta.conf_state = encode_conf_state(&bootstrap.conf_state);
        meta.origin = conversion::FOUNDING;
        state.write(&StateWrite { changes: Vec::new(), meta: meta.clone(), members: None })?;
        state.sync()?;
    }
    let members = Members::load(&state, &meta)?;
    Ok((state, meta, members))
}

/// Loads the TLS certificates, if configured, and spawns a task that keeps them up to date.
fn load_tls(config: &Config, opened: &Opened, runtime: &Handle) -> Result<Option<Tls>, StartError> {
    let Some(files) = &config.tls else { return Ok(None) };
    // Try to renew first, since a certificate may have expired while the node was stopped. A failed renewal is only
    // logged, because the existing certificates may still be usable.
    if let Err(error) = tls::renewal::renew(config, &opened.identity.cluster_id, opened.identity.node) {
        tracing::warn!(%error, "this node cannot renew its certificates");
    }
    let tls = Tls::with_authority(files.paths(), files.ca_dir.clone())?;
    tls.require_owner(&opened.identity.cluster_id, opened.identity.node)?;
    runtime.spawn(tls::watch_certificates(tls.clone(), signal(SignalKind::hangup())?));
    Ok(Some(tls))
}

fn build_shared(config: &Config, opened: &Opened, tls: Option<Tls>) -> io::Result<Arc<Shared>> {
    let version = env!("CARGO_PKG_VERSION");
    let own = Member {
        client_address: config.client_address().into(),
        peer_address: config.peer_address().into(),
        version: version.into(),
        max_feature_level: migrations::FORMAT,
    };
    let board = StatusBoard::new(opened.identity.cluster_id.clone(), opened.identity.node, own);
    Ok(Arc::new(Shared {
        inbox: Inbox::new(),
        board,
        clock: WallClock::new(config.trust_clock || clock_source::is_trusted()),
        journal: history::Journal::open(opened.data.journal()),
        proposals: Pending::new(MAX_WAITING_CALLS),
        reads: Pending::new(MAX_WAITING_CALLS),
        readers: Readers::start()?,
        events: Arc::new(Events::new(opened.meta.index, config.limits.event_ring)),
        state: StateHandle::new(opened.state.clone()),
        applied_now_ms: AtomicI64::new(0),
        applied_now_since_ms: AtomicU64::new(0),
        leader_contact: LeaderContact::new(),
        leading: watch::Sender::new(0),
        mail_notice: Mutex::default(),
        purge_notice: Mutex::default(),
        finder: OnceLock::new(),
        deletion_guard: OnceLock::new(),
        stopping: AtomicBool::new(false),
        stopped: AtomicBool::new(false),
        command_budget: Arc::new(Semaphore::new(COMMAND_BYTES_IN_FLIGHT)),
        chunk_pace: ChunkPace::new(config.limits.upload_mib_per_second),
        draft_pace: DraftPace::default(),
        members: watch::Sender::new(Arc::new(opened.members.clone())),
        snapshot_throttle: Throttle::new(config.limits.snapshot_mib_per_second),
        keys: opened.cluster_identity.keys(),
        epoch: opened.identity.epoch,
        peer_key: PeerKey::new(opened.cluster_identity.keys().peer_key()),
        tls,
    }))
}

fn spawn_threads(
    config: &Config,
    opened: &Opened,
    shared: &Arc<Shared>,
    hub: &Arc<Hub>,
    runtime: &Handle,
) -> Result<Vec<JoinHandle<()>>, StartError> {
    let (log_work, log_incoming) = channel();
    let (apply_work, apply_incoming) = channel();
    let (snapshot_work, snapshot_incoming) = channel();
    let (fetch_work, fetch_incoming) = channel();
    let (flush_work, flush_incoming) = channel();
    let writer = LogWriter { log: opened.log.clone(), shared: shared.clone(), apply: apply_work.clone() };
    let fetcher = Fetcher { log: opened.log.clone(), shared: shared.clone() };
    let flusher = Flusher { shared: shared.clone(), log: log_work.clone() };
    let applier = Applier {
        shared: shared.clone(),
        hub: hub.clone(),
        data: opened.data.clone(),
        caches: opened.caches.clone(),
        snapshots: snapshot_work.clone(),
        meta: opened.meta.clone(),
        members: opened.members.clone(),
    };
    let worker = SnapshotWorker {
        shared: shared.clone(),
        hub: hub.clone(),
        data: opened.data.clone(),
        caches: opened.caches.clone(),
        runtime: runtime.clone(),
        self_tx: snapshot_work.clone(),
        unsent: BTreeMap::new(),
        sending: BTreeMap::new(),
        retired: Vec::new(),
    };
    let scrubber = Scrubber {
        shared: shared.clone(),
        data: opened.data.clone(),
        log: opened.log.clone(),
        interval_ms: days_to_ms(config.limits.scrub_days),
        throttle: Throttle::new(config.limits.scrub_mib_per_second),
    };
    let purger = Purger {
        node: Node { shared: shared.clone() },
        hub: hub.clone(),
        data: opened.data.clone(),
        log: opened.log.clone(),
        throttle: Throttle::new(config.limits.scrub_mib_per_second),
    };
    let started = Instant::now();
    let (replica, initial_effects) = open_replica(config, opened)?;
    shared.board.set_upgrade_stage(replica.upgrade_stage());
    let raft = RaftThread {
        replica,
        shared: shared.clone(),
        hub: hub.clone(),
        data: opened.data.clone(),
        log: log_work,
        apply: apply_work,
        snapshots: snapshot_work,
        fetches: fetch_work,
        flushes: flush_work,
        tick: Duration::from_millis(config.timing.tick_ms),
        started,
        role: RoleChange { role: Role::Follower, term: 0, leader: 0, ready: false },
        notices_logged: 0,
        batching: Batching::default(),
        joint: false,
        membership: Membership {
            epoch: opened.identity.epoch,
            target_voters: u32::try_from(config.membership.target_voters).unwrap_or(u32::MAX),
            ..Membership::default()
        },
    };
    Ok(vec![
        spawn_thread("raft", move || raft.run(initial_effects))?,
        spawn_thread("log-writer", move || writer.run(&log_incoming))?,
        spawn_thread("fetcher", move || fetcher.run(&fetch_incoming))?,
        spawn_thread("flusher", move || flusher.run(&flush_incoming))?,
        spawn_thread("apply", move || applier.run(&apply_incoming))?,
        spawn_thread("snapshots", move || worker.run(&snapshot_incoming))?,
        spawn_thread("scrub", move || scrubber.run())?,
        spawn_thread("purge", move || purger.run())?,
    ])
}

#[allow(clippy::cast_possible_truncation)] // The cast saturates.
fn days_to_ms(days: f64) -> i64 {
    (days * 86_400_000.0) as i64
}

fn open_replica(config: &Config, opened: &Opened) -> Result<(Replica<LogDb>, Vec<lectern_raft::Effect>), StartError> {
    let timing = &config.timing;
    let settings = lectern_raft::Config {
        format: DATA_FORMAT.into(),
        tick_ms: timing.tick_ms,
        heartbeat_ticks: timing.heartbeat_ticks(),
        election_ticks_min: timing.election_ticks_min,
        election_ticks_max: timing.election_ticks_max,
        max_entry_bytes: MAX_COMMAND_BYTES as u64,
        keep_ms: config.limits.log_keep_seconds.saturating_mul(1_000),
        keep_bytes: config.limits.log_keep_mib.saturating_mul(1 << 20),
        keep_entries: config.limits.log_keep_entries.unwrap_or(u64::MAX),
        membership: config.membership.clone(),
        cap_bytes: config.limits.log_cap_mib.saturating_mul(1 << 20),
        ..lectern_raft::Config::new(opened.identity.clone())
    };
    let damaged =
        || StoreProblem::Damaged { what: "the configuration", path: opened.state.path().display().to_string() };
    let conf_state = decode_conf_state(&opened.meta.conf_state).ok_or_else(damaged).map_err(DiskProblem::from)?;
    let applied = Applied { index: opened.meta.index, term: opened.meta.term, conf_state, origin: opened.meta.origin };
    let seed = getrandom::u64().map_err(|error| io::Error::other(error.to_string()))?;
    lectern_raft::begin_run(&opened.log, seed).map_err(DiskProblem::from)?;
    let replica = Replica::open(settings, opened.log.clone(), applied, seed, &logging::raft_logger(), 0);
    Ok(replica.map_err(DiskProblem::from)?)
}

fn spawn_thread(name: &str, run: impl FnOnce() + Send + 'static) -> io::Result<JoinHandle<()>> {
    std::thread::Builder::new().name(name.into()).spawn(run)
}

async fn serve_peers(hub: Arc<Hub>, listener: std::net::TcpListener) {
    let result = match TcpListener::from_std(listener) {
        Ok(listener) => peer::serve(hub, listener).await.map_err(io::Error::other),
        Err(error) => Err(error),
    };
    if let Err(problem) = result {
        crate::fatal::stop(&format!("the listener for peers failed: {problem}"));
    }
}

/// Periodically updates the database sizes and other slow-changing metrics. Also reclaims space if the disk is nearly
/// full.
#[allow(clippy::cast_precision_loss)] // Approximate values are fine for gauges.
async fn measure_sizes(node: Node, data: Arc<DataDir>, log: LogDb) {
    let mut ticks = tokio::time::interval(metrics::SIZES_INTERVAL);
    loop {
        ticks.tick().await;
        let (data, log, state) = (data.clone(), log.clone(), node.shared.state.current());
        let space = node.shared.board.stats().disk_space();
        let free_if_low = (!space.is_enough()).then_some(space.free);
        let authority = node.tls().and_then(Tls::authority);
        let shared = node.shared.clone();
        // Use a blocking task, so that a hung file system only stalls this loop.
        let measuring = tokio::task::spawn_blocking(move || {
            if let Some(free) = free_if_low {
                log.reclaim(free);
            }
            if let Some(authority) = authority {
                let _retried_next_time = former_cluster::save_authority(&data, authority);
            }
            state.tune_blob_gc(free_if_low);
            state.caches().export_metrics();
            // A failed read is repeated in the next round.
            if let Ok(refused) = migrations::refused_commands(&state.read()) {
                shared.board.set_refused_in_upgrade(refused);
            }
            (
                Sizes::measure(&log, &state),
                last_backup(data.root()),
                JobStatus::load(data.root()),
                data.has_data_set_aside(),
            )
        });
        let Ok((sizes, backup, backup_job, has_data_set_aside)) = measuring.await else { return };
        for (step, has_failed) in backup_job.steps() {
            ::metrics::gauge!("lectern_backup_step_failed", "step" => step).set(u8::from(has_failed));
        }
        node.shared.board.stats().set_backup_job(backup_job);
        node.shared.board.stats().set_last_backup(backup);
        node.shared.board.stats().set_has_data_set_aside(has_data_set_aside);
        ::metrics::gauge!("lectern_backup_damaged").set(u8::from(backup.is_some_and(|backup| backup.is_damaged)));
        node.shared.board.stats().set_sizes(sizes);
        ::metrics::gauge!("lectern_log_bytes").set(sizes.log as f64);
        ::metrics::gauge!("lectern_state_bytes").set(sizes.state as f64);
        ::metrics::gauge!("lectern_proposals_waiting").set(node.shared.proposals.len() as f64);
        ::metrics::gauge!("lectern_reads_waiting").set(node.shared.reads.len() as f64);
        ::metrics::gauge!("lectern_feature_level").set(f64::from(node.shared.board.feature_level()));
        ::metrics::gauge!("lectern_cluster_time_seconds").set(node.now_ms() as f64 / 1_000.0);
        ::metrics::gauge!("lectern_backup_finished_seconds")
            .set(backup.map_or(0, |backup| backup.at_ms) as f64 / 1_000.0);
    }
}
