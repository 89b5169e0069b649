//! Runs one class: opens the programs, posts, makes the leader fail, and reads the work back.

use std::time::{Duration, Instant};

use lectern_client::{Client, v1};
use lectern_tests::Cluster;
use tokio::runtime::Runtime;
use tokio::sync::watch;
use tokio::task::JoinSet;

use super::Scenario;
use super::failure::Failure;
use super::read_back::read_back;
use super::record::{Record, SharedRecord};
use super::report::{Load, MAX_SLOW_SCREEN_MS, Outcome};
use super::site::Site;
use super::squeeze::Squeeze;
use super::student::{Plan, Setting, play};
use super::timeline::Sampler;
use crate::crowd::Crowd;
use crate::history::{Term, question};
use crate::release::client;
use crate::stats::Stats;
use crate::system::NODES;
use crate::{BenchResult, machine, print_line};

const POST_INTERVAL: Duration = Duration::from_secs(10);
/// With this offset, the leader fails two seconds after a post if the run lasts one, three or five minutes.
const FIRST_POST_AFTER: Duration = Duration::from_secs(8);
/// How long students may take to finish what they began. This is far more than the ten seconds of an autosave.
const FINISHING_TIME: Duration = Duration::from_mins(1);
/// How long to wait for a leader, or for idle nodes.
const GRACE: Duration = Duration::from_secs(25);
/// A class ends early unless all programs are open this long after the last arrival.
const OPENING_GRACE: Duration = Duration::from_mins(2);
/// The time for open programs to move to their nodes, before memory is measured.
const SETTLING_TIME: Duration = Duration::from_secs(2);
/// A class ends early if half of its screens and half of its receipts are slow after this time. A squeezed class is
/// meant to be slow, so it never does.
const MIN_TRIAL: Duration = Duration::from_secs(15);
/// After seeding, the nodes count as idle once they use less than this share of a core.
const IDLE_CORES: f64 = 0.2;
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// A node never sheds so few reads.
const CONCURRENT_READS: usize = 16;
/// The students' files are in memory, so that they don't compete for the nodes' disk.
pub const STUDENTS_DISK: &str = "/dev/shm";
/// If the class has more than this, its files go to the temporary folder instead.
const MAX_KIB_IN_MEMORY: u32 = 200 << 10;

/// Runs the site's class.
pub(super) fn run(runtime: &Runtime, site: &mut Site, scenario: Scenario) -> BenchResult<Outcome> {
    let students = u32::try_from(site.tokens.len())?;
    let length = scenario.length();
    let fits_in_memory = students * scenario.size <= MAX_KIB_IN_MEMORY;
    let folder = if fits_in_memory { tempfile::tempdir_in(STUDENTS_DISK) } else { tempfile::tempdir() }?;
    let plan = |(number, token)| Plan::new(number, students, token, folder.path(), scenario);
    let plans: Vec<Plan> = (0..).zip(site.tokens.clone()).map(plan).collect::<BenchResult<_>>()?;
    if !scenario.cold {
        runtime.block_on(warm_caches(&site.endpoints, &plans))?;
    }
    await_idle(site);

    let record = SharedRecord::default();
    let (start, started) = watch::channel(None);
    let setting = Setting {
        endpoint: site.endpoints[0].clone(),
        is_local: site.cluster.is_some(),
        arrival_interval: scenario.arrival_interval(),
        length,
        start: started,
        record: record.clone(),
    };
    print_line("    The students arrive.");
    let first_term = runtime.block_on(raft_term(&site.admin));
    let memory_before = memory(site);
    let sampler = Sampler::start(site.processes(), record.clone());
    let crowd = open_programs(&plans, &setting)?;
    let opening_limit = setting.arrival_interval * students + OPENING_GRACE;
    let are_open = wait_for(&record, opening_limit, |record| record.opened == students);
    std::thread::sleep(SETTLING_TIME);
    let bytes_per_program = memory(site).saturating_sub(memory_before) / u64::from(students);

    let began = Instant::now();
    let before = Usage::read(site);
    let keeps_up_until = |end: Instant| {
        let is_hopeless = |record: &Record| {
            !scenario.squeeze && began.elapsed() > MIN_TRIAL && is_slow(&record.screens) && is_slow(&record.receipts)
        };
        are_open && !wait_for(&record, end.saturating_duration_since(Instant::now()), is_hopeless)
    };
    let connections_before = machine::opened_connections();
    record.lock().has_started = true;
    start.send_replace(Some(began));
    let poster = runtime.spawn(post(site.admin.clone(), site.term, record.clone(), began, length));
    let squeeze = if scenario.squeeze && are_open { Some(Squeeze::run(began, &record)?) } else { None };
    let mut is_whole = keeps_up_until(began + length / 2);
    let load = Usage::read(site).since(&before);
    let halfway_term = runtime.block_on(raft_term(&site.admin));

    if is_whole {
        is_whole = fail_leader(runtime, site, &record, scenario.failure)?
            && keeps_up_until(began + length)
            && wait_for(&record, FINISHING_TIME, |record| record.finished == students);
    }
    poster.abort();
    let timeline = sampler.finish();
    let connections_after_start = machine::opened_connections().saturating_sub(connections_before);
    // Reading back must not wait for a frozen node.
    drop(site.frozen.take());
    drop(crowd);

    let last_term = runtime.block_on(raft_term(&site.admin));
    let elections = |from: Option<u64>, to: Option<u64>| to?.checked_sub(from?);

    let record = std::mem::take(&mut *record.lock());
    let downloads = tempfile::tempdir_in(STUDENTS_DISK)?;
    let lost = runtime.block_on(read_back(site, &plans, &record, downloads.path()));
    let bytes_per_program = site.cluster.is_some().then_some(bytes_per_program);
    Ok(Outcome {
        release: site.name,
        students,
        expected_receipts: plans.iter().filter(|plan| plan.submits()).count(),
        length,
        is_whole,
        squeeze,
        failed_after: record.failed_at.map(|failed_at| failed_at - began),
        record,
        load,
        elections_before_failure: elections(first_term, halfway_term),
        elections_after_failure: elections(halfway_term, last_term),
        connections_after_start,
        bytes_per_program,
        lost,
        timeline,
    })
}

fn is_slow(waits: &Stats) -> bool {
    waits.percentile_ms(50.0).is_none_or(|ms| ms > MAX_SLOW_SCREEN_MS)
}

/// Opens the programs one after the other.
fn open_programs(plans: &[Plan], setting: &Setting) -> BenchResult<Crowd> {
    let record = setting.record.clone();
    let on_lag = move |lag: Duration| {
        let mut record = record.lock();
        record.slowest.lag = record.slowest.lag.max(lag);
    };

    let began = Instant::now();
    let setting = setting.clone();
    let arrive = move |plan: Plan| {
        let setting = setting.clone();
        async move {
            tokio::time::sleep_until((began + setting.arrival_interval * plan.number).into()).await;
            play(plan, setting).await;
        }
    };
    Crowd::open(plans, &arrive, &on_lag)
}

/// Kills or freezes the leader. Returns false if no node names a leader.
fn fail_leader(runtime: &Runtime, site: &mut Site, record: &SharedRecord, failure: Failure) -> BenchResult<bool> {
    if site.cluster.is_none() {
        print_line("    Halfway. To include a failover, kill the leader now.");
        return Ok(true);
    }
    let Some(leader) = runtime.block_on(find_leader(&site.admin)) else { return Ok(false) };

    record.lock().failed_at = Some(Instant::now());
    site.fail(leader, failure)?;
    Ok(true)
}

/// Asks the nodes for their leader, and gives up after `GRACE`.
pub async fn find_leader(admin: &Client) -> Option<u32> {
    let began = Instant::now();
    while began.elapsed() < GRACE {
        if let Ok(status) = admin.status().await
            && status.leader_id != 0
        {
            return u32::try_from(status.leader_id).ok();
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    None
}

/// Returns the Raft term, which each election raises by one. A pre-vote that fails doesn't count.
async fn raft_term(admin: &Client) -> Option<u64> {
    Some(admin.status().await.ok()?.term)
}

/// Loads every home on every node, so that growing caches don't count as the memory of open programs.
async fn warm_caches(endpoints: &[String], plans: &[Plan]) -> BenchResult<()> {
    let mut reads = JoinSet::new();
    for endpoint in endpoints {
        let connection = client(endpoint, &plans[0].token)?;
        for plan in plans {
            if reads.len() == CONCURRENT_READS {
                reads.join_next().await.transpose()?.transpose()?;
            }
            let student = connection.on_behalf_of(plan.token.clone());
            reads.spawn(async move { student.call(v1::GetHomeRequest {}).await });
        }
    }
    Ok(reads.join_all().await.into_iter().try_for_each(|home| home.map(drop))?)
}

/// Waits until the nodes have indexed and compacted the seeded term, or gives up after `GRACE`.
pub fn await_idle(site: &Site) {
    let began = Instant::now();
    while began.elapsed() < GRACE {
        let before = Usage::read(site);
        std::thread::sleep(SETTLING_TIME);
        if Usage::read(site).since(&before).node_cores.is_none_or(|cores| cores < IDLE_CORES) {
            return;
        }
    }
}

/// Posts to the forum at regular times.
async fn post(author: Client, term: Term, record: SharedRecord, start: Instant, length: Duration) {
    let (course, _) = term.due_next();
    for after in (0..).map(|number| FIRST_POST_AFTER + POST_INTERVAL * number).take_while(|after| *after < length) {
        tokio::time::sleep_until((start + after).into()).await;
        let title = record.lock().begin_post();
        if let Err(error) = author.call(question(&course, &title)).await {
            record.lock().fail(format!("posting: {error}"));
        }
    }
}

/// Returns true as soon as `is_reached`, or false after `limit`.
fn wait_for(record: &SharedRecord, limit: Duration, is_reached: impl Fn(&Record) -> bool) -> bool {
    let began = Instant::now();
    while began.elapsed() < limit {
        if is_reached(&record.lock()) {
            return true;
        }
        std::thread::sleep(POLL_INTERVAL);
    }
    false
}

/// Returns the memory that all nodes together have allocated.
fn memory(site: &Site) -> u64 {
    site.processes().into_iter().map(machine::anonymous_bytes).sum()
}

/// The counters of the nodes and of this process.
struct Usage {
    at: Instant,
    homes_by_node: Vec<u64>,
    nodes_seconds: f64,
    programs_seconds: f64,
}

impl Usage {
    fn read(site: &Site) -> Self {
        let homes = |cluster: &Cluster, node: u32| -> u64 {
            let count = |line: &str| line.rsplit(' ').next()?.parse::<u64>().ok();
            let is_home = |line: &&str| line.starts_with("lectern_rpc_requests_total{") && line.contains("GetHome\"");
            cluster.metrics(node).lines().filter(is_home).filter_map(count).sum()
        };
        Self {
            at: Instant::now(),
            homes_by_node: (1..=NODES).filter_map(|node| Some(homes(site.cluster.as_ref()?, node))).collect(),
            nodes_seconds: site.processes().into_iter().map(machine::cpu_seconds).sum(),
            programs_seconds: machine::cpu_seconds(std::process::id()),
        }
    }

    fn since(&self, before: &Self) -> Load {
        let homes = self.homes_by_node.iter().zip(&before.homes_by_node).map(|(now, then)| now - then);
        let seconds = (self.at - before.at).as_secs_f64();
        Load {
            busiest_percent: (100 * homes.clone().max().unwrap_or_default()).checked_div(homes.sum()),
            node_cores: (!self.homes_by_node.is_empty())
                .then_some((self.nodes_seconds - before.nodes_seconds) / seconds),
            program_cores: (self.programs_seconds - before.programs_seconds) / seconds,
        }
    }
}
