//! Drives one chaos run: creates a cluster, runs clients while injecting faults, and checks the recorded histories.

use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use tokio::sync::oneshot;
use tokio::task::{JoinHandle, JoinSet};

use crate::chaos::call::Nodes;
use crate::chaos::check::Finding;
use crate::chaos::checking::CheckWorkload;
use crate::chaos::cluster::Cluster;
use crate::chaos::coursework::{Counts, Coursework, Installation};
use crate::chaos::nemesis::Nemesis;
use crate::chaos::network::kernel::Kernel;
use crate::chaos::network::{Addresses, Network};
use crate::chaos::options::Options;
use crate::chaos::plan::Plan;
use crate::chaos::report::Report;
use crate::chaos::round::{Round, VerifyResults, lock};
use crate::chaos::runners::Runners;
use crate::chaos::school::School;
use crate::chaos::service::{Query, Service};
use crate::chaos::workload::{Client, World};

/// How long to wait for the cluster to elect a leader or answer a request.
const TIMEOUT: Duration = Duration::from_secs(30);
/// The timeout for one attempt after the last fault. On a busy machine, every answer can take longer than the short
/// timeout that moves clients away from faulty nodes.
const HEALED_CALL_TIMEOUT: Duration = Duration::from_secs(10);
/// The minimum duration of a round. A round can end earlier if it reaches `MAX_ROUND_OPERATIONS`.
const MIN_ROUND_DURATION: Duration = Duration::from_secs(15);
/// The maximum number of rounds. Long runs use longer rounds to stay within this limit. The limit is needed because
/// each round creates an assignment, and a course allows only 1,000 assignments.
const MAX_ROUNDS: u32 = 800;
/// A round ends early after this many register operations.
const MAX_ROUND_OPERATIONS: usize = 12_000;
const PROGRESS_INTERVAL: Duration = Duration::from_secs(10);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The number of concurrent tasks that read every key at the end of the run.
const FINAL_READERS: u32 = 16;

/// Executes a chaos run, prints its report and returns the exit code. The run is aborted when standard input closes.
pub fn run(options: &Options, seed: u64, isolated: bool) -> ExitCode {
    let runtime = match tokio::runtime::Runtime::new() {
        Ok(runtime) => runtime,
        Err(error) => return setup_failure(&error.to_string()),
    };
    let result = runtime.block_on(async {
        tokio::select! {
            result = execute(options, seed, isolated) => Some(result),
            () = wait_for_stdin_close() => None,
        }
    });
    // The cluster is gone, so there is no need to wait for background tasks.
    runtime.shutdown_background();
    match result {
        Some(Ok(report)) if report.is_clean() => ExitCode::SUCCESS,
        Some(Ok(_)) => ExitCode::FAILURE,
        Some(Err(why)) => setup_failure(&why),
        None => ExitCode::from(130),
    }
}

fn setup_failure(why: &str) -> ExitCode {
    eprintln!("error: the run could not be made: {why}");
    ExitCode::from(2)
}

async fn wait_for_stdin_close() {
    let (closed_tx, closed_rx) = oneshot::channel();
    std::thread::spawn(move || {
        // Nothing is written to standard input, so this only waits for EOF.
        let _ = std::io::stdin().lock().read_to_end(&mut Vec::new());
        let _ = closed_tx.send(());
    });
    let _ = closed_rx.await;
}

/// The directory that holds the cluster's data and logs.
enum ClusterDir {
    Temporary(tempfile::TempDir),
    Given(PathBuf),
}

impl ClusterDir {
    fn open(dir: Option<&Path>) -> Result<Self, String> {
        match dir {
            Some(dir) => {
                std::fs::create_dir_all(dir).map_err(|error| format!("{}: {error}", dir.display()))?;
                let path = dir.canonicalize().map_err(|error| format!("{}: {error}", dir.display()))?;
                Ok(Self::Given(path))
            }
            None => tempfile::tempdir().map(Self::Temporary).map_err(|error| format!("a temporary folder: {error}")),
        }
    }

    fn path(&self) -> &Path {
        match self {
            Self::Temporary(dir) => dir.path(),
            Self::Given(path) => path,
        }
    }

    /// Keeps the directory after the run, and returns its path.
    fn keep(self) -> PathBuf {
        match self {
            Self::Temporary(dir) => dir.keep(),
            Self::Given(path) => path,
        }
    }
}

fn addresses(nodes: u32, isolated: bool) -> Addresses {
    // Without namespaces, concurrent runs share the host's loopback interface, so derive the subnet from the PID.
    let pid = std::process::id();
    let net = if isolated { "127.77.0".into() } else { format!("127.{}.{}", 100 + pid % 100, pid / 100 % 254 + 1) };
    Addresses::new(net, nodes)
}

/// The components of a running chaos test.
struct Harness {
    world: Arc<World<School>>,
    cluster: Arc<Mutex<Cluster>>,
    nodes: Nodes,
    nemesis: Nemesis<School>,
    /// Exercises the runners. `None` if the run has no runners.
    checking: Option<Arc<CheckWorkload>>,
    /// Grades, applies a course folder and pushes. `None` with `--no-coursework`.
    coursework: Option<JoinHandle<Counts>>,
    isolated: bool,
}

async fn execute(options: &Options, seed: u64, isolated: bool) -> Result<Report, String> {
    let home = ClusterDir::open(options.dir.as_deref())?;
    let mut harness = bootstrap(options, home.path(), seed, isolated).await?;
    eprintln!(
        "seed {seed}: {} nodes, {} clients, {}",
        options.nodes,
        options.clients,
        harness.nemesis.partition_method()
    );
    let durations = run_workload(&mut harness, options, seed).await;
    let (report, findings) = conclude(harness, options, seed, durations, &home).await;
    for finding in &findings {
        eprintln!("\nviolation: {finding}");
    }
    if !findings.is_empty() {
        eprintln!("data and logs of the nodes are kept in {}", home.keep().display());
    }
    print_report(&report, options.json);
    Ok(report)
}

#[allow(clippy::print_stdout, reason = "the report is the output of this program")]
fn print_report(report: &Report, json: bool) {
    if json {
        eprint!("\n{report}");
        println!("{}", report.json());
    } else {
        print!("\n{report}");
    }
}

/// Creates and starts the cluster, sets up the courses and the runners, and opens the first round.
async fn bootstrap(options: &Options, home: &Path, seed: u64, isolated: bool) -> Result<Harness, String> {
    let addresses = addresses(options.nodes, isolated);
    let kernel = if isolated {
        let kernel = Kernel::build(&addresses)?;
        match Kernel::has_nft() {
            Ok(()) => Some(kernel),
            Err(why) => {
                eprintln!("note: no nft ({why}): partitions through proxies, no packet loss");
                None
            }
        }
    } else {
        None
    };
    let network = Network::open(&addresses, kernel).await.map_err(|error| error.to_string())?;
    let bin = bin_dir(options)?;
    let server = bin.join("lectern-server");
    let cluster = Arc::new(Mutex::new(Cluster::bootstrap(home, &server, &addresses, (isolated, options.tls))?));
    for node in 1..=options.nodes {
        lock(&cluster).start(node)?;
    }
    let trust = lock(&cluster).trust()?;
    let nodes = Nodes::new(&addresses, &trust)?;
    let started = Instant::now();
    while nodes.leader().await.is_none() {
        if started.elapsed() > TIMEOUT {
            return Err(format!("no leader {TIMEOUT:?} after the founding"));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    let code = lock(&cluster).admin_code()?;
    let world = Arc::new(World::new(School::bootstrap(&addresses, &trust, nodes.clone(), &code).await?));
    world.next_round().await?;
    let mut nemesis = Nemesis::new(Arc::clone(&world), Arc::clone(&cluster), network, nodes.clone(), addresses.clone());
    let ca = lock(&cluster).ca();
    let mut checking = None;
    if options.runners > 0 {
        let runners = Runners::new(bin.join("lectern-runner"), home, options.runners.into())?;
        if let Some(why) = runners.missing_requirement()? {
            eprintln!("note: no runners ({why})");
            nemesis.fault_counts.failed.insert(format!("faults of runners: {why}"), 1);
        } else {
            runners.configure(&addresses, ca.as_deref(), &world.service.create_runner_account().await?)?;
            checking = Some(Arc::new(CheckWorkload::begin(Arc::clone(&world), nodes.clone(), runners, home).await?));
        }
    }
    let mut coursework = None;
    if !options.no_coursework {
        let installation = Installation::new(bin, &addresses, ca)?;
        let workload = Box::pin(Coursework::begin(&world.service, nodes.clone(), &installation, home, seed)).await?;
        let world = Arc::clone(&world);
        coursework = Some(tokio::spawn(async move { Box::pin(workload.run(&world)).await }));
    }
    Ok(Harness { world, cluster, nodes, nemesis, checking, coursework, isolated })
}

/// Returns the absolute path of the folder with Lectern's programs.
fn bin_dir(options: &Options) -> Result<PathBuf, String> {
    if let Some(bin) = &options.bin {
        return std::path::absolute(bin).map_err(|error| error.to_string());
    }
    let current_exe = std::env::current_exe().map_err(|error| error.to_string())?;
    current_exe.parent().map(Path::to_owned).ok_or_else(|| "this program is in no folder".into())
}

/// Runs the clients and injects faults for the requested duration. Returns how long the clients ran, and how long the
/// cluster took to accept writes after the faults ended.
async fn run_workload(harness: &mut Harness, options: &Options, seed: u64) -> (Duration, Duration) {
    let world = Arc::clone(&harness.world);
    let mut clients = JoinSet::new();
    for number in 1..=options.clients {
        clients.spawn(Client::new(Arc::clone(&world), number, seed).work());
    }
    let checking = harness.checking.clone();
    if let Some(checking) = &checking {
        checking.start(seed, &mut clients);
    }
    let started = Instant::now();
    let length = options.length();
    let runner_faults = async {
        match &checking {
            Some(checking) => checking.inject_faults(seed, length).await,
            None => std::future::pending().await,
        }
    };
    let nemesis = &mut harness.nemesis;
    let faults = async {
        let mut tried = 0;
        for episode in Plan::new(seed, length, &options.faults) {
            if (started.elapsed() >= length && tried >= options.min_faults) || !lock(&world.findings).is_empty() {
                break;
            }
            nemesis.run_episode(&episode).await;
            tried += episode.faults.len();
        }
    };
    tokio::select! {
        () = faults => {}
        () = runner_faults => {}
        () = watch_nodes(&world, &harness.cluster) => {}
        () = rotate_rounds(&world, length) => {}
        () = print_progress(&world) => {}
    }
    let recovered = recover(harness).await;
    world.pulse.suspend();
    world.stop();
    let workload_duration = started.elapsed();
    while let Some(client) = clients.join_next().await {
        if let Err(error) = client {
            world.report_violation("a client", error.to_string());
        }
    }
    let recovery = recovered.unwrap_or_else(|why| {
        world.report_violation("the healed cluster", why);
        TIMEOUT
    });
    (workload_duration, recovery)
}

/// Records a violation whenever a node's process exits on its own. Never returns.
async fn watch_nodes(world: &World<School>, cluster: &Mutex<Cluster>) {
    loop {
        for (node, why) in lock(cluster).take_unexpected_exits() {
            world.report_violation(&format!("node {node}"), why);
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Periodically opens a new round and checks the previous one. Never returns.
async fn rotate_rounds(world: &Arc<World<School>>, length: Duration) {
    let round_duration = MIN_ROUND_DURATION.max(length / MAX_ROUNDS);
    loop {
        let started = Instant::now();
        let current = lock(&world.rounds).last().cloned();
        while started.elapsed() < round_duration
            && current.as_ref().is_none_or(|round| round.operations() < MAX_ROUND_OPERATIONS)
        {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        // Opening a round fails while the cluster has no majority. In that case, the current round continues.
        let Ok(previous) = world.next_round().await else { continue };
        let Some(round) = previous else { continue };
        let closed = round.close().await;
        let checked = tokio::task::spawn_blocking(move || {
            let checked = round.verify();
            drop(closed);
            (round.number, checked)
        });
        match checked.await {
            Ok((_, checked)) if checked.findings.is_empty() => {}
            Ok((number, checked)) => {
                eprintln!("{} violations in round {number}: the run ends early", checked.findings.len());
                checked.findings.into_iter().for_each(|finding| world.add_finding(finding));
            }
            Err(error) => world.report_violation("the judgement", error.to_string()),
        }
    }
}

/// Periodically prints the run's progress. Never returns.
async fn print_progress(world: &World<School>) {
    let mut before = 0;
    loop {
        tokio::time::sleep(PROGRESS_INTERVAL).await;
        let now = Duration::from_nanos(world.clock.now()).as_secs_f64();
        let operations = world.operations.load(Ordering::Relaxed);
        let rate = (operations - before) / PROGRESS_INTERVAL.as_secs();
        let round = lock(&world.rounds).len();
        eprintln!("{now:>7.1} s  {operations} operations, {rate} a second; round {round}");
        before = operations;
    }
}

/// Ends all faults and waits until every node accepts a write. Returns how long that took.
async fn recover(harness: &mut Harness) -> Result<Duration, String> {
    harness.nemesis.heal()?;
    harness.nodes.set_timeout(HEALED_CALL_TIMEOUT);
    let started = Instant::now();
    let round = lock(&harness.world.rounds).last().cloned().ok_or("no round was opened")?;
    for node in 1..=harness.nodes.count() {
        while !harness.world.write_through(&round, 0, node).await {
            if started.elapsed() > TIMEOUT {
                return Err(format!("node {node} took no write within {TIMEOUT:?} after all faults had ended"));
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
    Ok(started.elapsed())
}

/// Waits for nodes that are behind, for as long as they make progress. A restarted node forwards writes at once, but
/// answers reads only after it has replayed its log. A node that is stuck fails the final reads.
async fn await_catch_up(nodes: &Nodes) {
    let mut target = 0;
    for node in 1..=nodes.count() {
        target = applied_index(nodes, node).await.max(target);
    }

    for node in 1..=nodes.count() {
        let mut applied = applied_index(nodes, node).await;
        let mut progressed_at = Instant::now();
        while applied < target && progressed_at.elapsed() < TIMEOUT {
            tokio::time::sleep(POLL_INTERVAL).await;
            let latest = applied_index(nodes, node).await;
            if latest > applied {
                (applied, progressed_at) = (latest, Instant::now());
            }
        }
        if applied < target {
            eprintln!("node {node} is stuck at entry {applied} of {target}");
        }
    }
}

/// Returns the last entry that a node has applied, or 0 if it doesn't answer.
async fn applied_index(nodes: &Nodes, node: u32) -> u64 {
    nodes.status(node).await.and_then(|status| status.self_).map_or(0, |status| status.applied_index)
}

/// Reads every key through every node once more, checks all rounds, and builds the report.
async fn conclude(
    harness: Harness,
    options: &Options,
    seed: u64,
    (duration, recovery): (Duration, Duration),
    home: &ClusterDir,
) -> (Report, Vec<Finding>) {
    let world = &harness.world;
    await_catch_up(&harness.nodes).await;
    eprintln!("reading everything on every node …");
    read_all_keys(world).await;
    // After a violation, don't wait minutes for the leases of killed runners to expire.
    let has_failed = !lock(&world.findings).is_empty();
    let checks = match harness.checking.as_ref().filter(|_| !has_failed) {
        Some(checking) => {
            eprintln!("waiting for the runners, and reading every check on every node …");
            Some(checking.finish().await)
        }
        None => None,
    };
    let mut coursework = Counts::new();
    if let Some(task) = harness.coursework {
        eprintln!("comparing the grades on every node, and cloning …");
        match task.await {
            Ok(counts) => coursework = counts,
            Err(error) => world.report_violation("the coursework", error.to_string()),
        }
    }
    for (node, line) in lock(&harness.cluster).panics() {
        world.report_violation(&format!("node {node}"), format!("it panicked: {line}"));
    }
    let rounds = lock(&world.rounds).clone();
    let checked =
        tokio::task::spawn_blocking(move || check_rounds(&rounds)).await.unwrap_or_else(|error| VerifyResults {
            findings: vec![Finding::new("the judgement", error.to_string(), Vec::new())],
            ..VerifyResults::default()
        });
    let mut findings = lock(&world.findings).clone();
    for finding in checked.findings {
        if findings.iter().all(|known| known.key != finding.key) {
            findings.push(finding);
        }
    }
    let (longest_pause, longest_pause_with_majority) = world.pulse.longest();
    let mut term = 0;
    for node in 1..=harness.nodes.count() {
        term = harness.nodes.status(node).await.map_or(term, |status| status.term.max(term));
    }
    let report = Report {
        seed,
        nodes: options.nodes,
        duration,
        network: if harness.isolated { "namespaces" } else { "proxies" },
        operations: checked.operations,
        unknown: world.unknown.load(Ordering::Relaxed),
        acknowledged: world.pulse.acknowledged(),
        keys: checked.keys,
        faults: harness.nemesis.fault_counts.clone(),
        checks,
        coursework,
        violations: u64::try_from(findings.len()).unwrap_or(u64::MAX),
        undecided: checked.undecided,
        longest_pause,
        longest_pause_with_majority,
        term,
        recovery,
    };
    if !findings.is_empty() {
        let mut cluster = lock(&harness.cluster);
        cluster.kill_all();
        if let Err(why) = cluster.preserve_data() {
            eprintln!("the data of the nodes could not be kept in {}: {why}", home.path().display());
        }
    }
    (report, findings)
}

/// Checks all rounds in parallel, with one thread per processor.
fn check_rounds(rounds: &[Arc<Round>]) -> VerifyResults {
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let rounds_per_thread = rounds.len().div_ceil(threads).max(1);
    let mut total = VerifyResults::default();
    std::thread::scope(|scope| {
        let parts: Vec<_> = rounds
            .chunks(rounds_per_thread)
            .map(|part| scope.spawn(|| part.iter().map(|round| round.verify()).collect::<Vec<_>>()))
            .collect();
        for part in parts {
            part.join()
                .unwrap_or_else(|panic| std::panic::resume_unwind(panic))
                .into_iter()
                .for_each(|one| total.add(one));
        }
    });
    total
}

/// Reads every key of every round through every node. A key that can't be read is a violation.
async fn read_all_keys(world: &Arc<World<School>>) {
    let rounds = lock(&world.rounds).clone();
    let nodes = world.service.nodes();
    let all: Vec<(Arc<Round>, Query, u32)> = rounds
        .iter()
        .flat_map(|round| round.all_reads().into_iter().map(move |query| (round, query)))
        .flat_map(|(round, query)| (1..=nodes).map(move |node| (Arc::clone(round), query, node)))
        .collect();
    let pending = Arc::new(Mutex::new(all));
    let mut readers = JoinSet::new();
    for reader in 0..FINAL_READERS {
        let (world, pending) = (Arc::clone(world), Arc::clone(&pending));
        readers.spawn(async move {
            loop {
                let next = lock(&pending).pop();
                let Some((round, query, node)) = next else { break };
                read_with_retries(&world, &round, reader, node, query).await;
            }
        });
    }
    while let Some(result) = readers.join_next().await {
        if let Err(error) = result {
            world.report_violation("the last look", error.to_string());
        }
    }
}

async fn read_with_retries(world: &World<School>, round: &Round, client: u32, node: u32, query: Query) {
    let started = Instant::now();
    while let Err(why) = world.read(round, client, node, query).await {
        if started.elapsed() > TIMEOUT {
            let what = format!("it could not be read through node {node} within {TIMEOUT:?}: {why}");
            world.report_violation(&format!("{query:?}"), what);
            return;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
