//! Runs one class: seeds its term, opens the programs, posts, kills the leader, and reads the work back.

use std::time::{Duration, Instant};

use lectern_client::{Client, Secret, v1};
use lectern_tests::{Class, Cluster};
use tokio::runtime::Runtime;
use tokio::sync::watch;
use tokio::task::JoinSet;

use super::crowd::{ARRIVAL_INTERVAL, Crowd};
use super::read_back::read_back;
use super::record::{Record, SharedRecord};
use super::report::{Load, MAX_WAIT_MS, Outcome};
use super::student::{Plan, Setting};
use crate::history::{Term, question};
use crate::release::{Release, client};
use crate::seeder::{Person, Seeder, actor};
use crate::system::NODES;
use crate::{BenchResult, machine, print_line};

const POST_INTERVAL: Duration = Duration::from_secs(10);
/// With this offset, the leader is killed while a class of a whole minute is reading a post.
const FIRST_POST_AFTER: Duration = Duration::from_secs(8);
/// How long students may take to open their programs, and to finish what they began.
const GRACE: Duration = Duration::from_secs(25);
/// The time for open programs to move to their nodes, before memory is measured.
const SETTLING_TIME: Duration = Duration::from_secs(2);
/// A class ends early if a tenth of its screens are slow after this time.
const MIN_TRIAL: Duration = Duration::from_secs(15);
/// After seeding, the nodes count as idle once they use less than this share of a core.
const IDLE_CORES: f64 = 0.2;
const POLL_INTERVAL: Duration = Duration::from_millis(100);
const CONCURRENT_READS: usize = 32;
/// The students' files are in memory, so that they don't compete for the nodes' disk.
const STUDENTS_DISK: &str = "/dev/shm";

/// Runs a class of `students` for this `length`.
pub fn run(runtime: &Runtime, release: &Release, students: u32, length: Duration) -> BenchResult<Outcome> {
    let began = Instant::now();
    let (Class { mut cluster, .. }, admin, people) = set_up(release, students)?;
    let folder = tempfile::tempdir_in(STUDENTS_DISK)?;
    let plan = |(number, person): (u32, Person)| Plan::new(number, students, person.token, folder.path(), length);
    let plans: Vec<Plan> = (0..).zip(people).map(plan).collect::<BenchResult<_>>()?;
    runtime.block_on(warm_caches(&cluster, &plans))?;
    await_idle(&cluster);
    print_line(&format!("{}, {students} students: set up in {} s", release.name, began.elapsed().as_secs()));

    let admin = client(&cluster.endpoint(1), &admin)?;
    let record = SharedRecord::default();
    let (start, started) = watch::channel(None);
    let setting = Setting {
        endpoint: cluster.endpoint(1),
        is_old: release.is_old,
        length,
        start: started,
        record: record.clone(),
    };
    let memory_before = memory(&cluster);
    let crowd = Crowd::open(&plans, &setting)?;
    let are_open = wait_for(&record, ARRIVAL_INTERVAL * students + GRACE, |record| record.opened == students);
    std::thread::sleep(SETTLING_TIME);
    let bytes_per_program = memory(&cluster).saturating_sub(memory_before) / u64::from(students);

    let began = Instant::now();
    let before = Usage::read(&cluster);
    let is_fast_until = |end: Instant| {
        let is_hopeless = |record: &Record| {
            began.elapsed() > MIN_TRIAL && record.screens.percentile_ms(90.0).is_none_or(|ms| ms > MAX_WAIT_MS)
        };
        are_open && !wait_for(&record, end.saturating_duration_since(Instant::now()), is_hopeless)
    };
    start.send_replace(Some(began));
    let poster = runtime.spawn(post(admin.clone(), record.clone(), began, length));
    let mut is_whole = is_fast_until(began + length / 2);
    let load = Usage::read(&cluster).since(&before);
    if is_whole {
        let leader = cluster.await_leader();
        record.lock().killed_at = Some(Instant::now());
        cluster.kill(leader);
        is_whole = is_fast_until(began + length) && wait_for(&record, GRACE, |record| record.finished == students);
    }
    poster.abort();
    drop(crowd);

    let record = std::mem::take(&mut *record.lock());
    let lost = runtime.block_on(read_back(&admin, &plans, &record, &folder.path().join("downloads")))?;
    Ok(Outcome { release: release.name, students, is_whole, record, load, bytes_per_program, lost })
}

/// Starts a cluster with TLS in week 12. Also returns the administrator's token and the students.
fn set_up(release: &Release, students: u32) -> BenchResult<(Class, Secret, Vec<Person>)> {
    let mut class = release.start(release.cluster(true));
    let admin = Secret::new(class.admin.token("bench"));
    let mut seeder = Seeder::open(&mut class.cluster)?;
    let people = Term::WEEK_12.write(&mut seeder, &actor(&admin)?, students as usize)?;
    seeder.close(&class.cluster)?;
    class.cluster.start_all();
    class.cluster.await_caught_up();
    Ok((class, admin, people))
}

/// Loads every home on every node, so that growing caches don't count as the memory of open programs.
async fn warm_caches(cluster: &Cluster, plans: &[Plan]) -> BenchResult<()> {
    let mut reads = JoinSet::new();
    for node in 1..=NODES {
        let connection = client(&cluster.endpoint(node), &plans[0].token)?;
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
fn await_idle(cluster: &Cluster) {
    let began = Instant::now();
    while began.elapsed() < GRACE {
        let before = Usage::read(cluster);
        std::thread::sleep(SETTLING_TIME);
        if Usage::read(cluster).since(&before).node_cores < IDLE_CORES {
            return;
        }
    }
}

/// Posts to the forum at regular times.
async fn post(author: Client, record: SharedRecord, start: Instant, length: Duration) {
    let (course, _) = Term::WEEK_12.due_next();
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
fn memory(cluster: &Cluster) -> u64 {
    (1..=NODES).filter_map(|node| cluster.pid(node)).map(machine::anonymous_bytes).sum()
}

/// The counters of the nodes and of this process.
struct Usage {
    at: Instant,
    homes_by_node: Vec<u64>,
    nodes_seconds: f64,
    programs_seconds: f64,
}

impl Usage {
    fn read(cluster: &Cluster) -> Self {
        let homes = |node| {
            let count = |line: &str| line.rsplit(' ').next()?.parse::<u64>().ok();
            let is_home = |line: &&str| line.starts_with("lectern_rpc_requests_total{") && line.contains("GetHome\"");
            cluster.metrics(node).lines().filter(is_home).filter_map(count).sum()
        };
        Self {
            at: Instant::now(),
            homes_by_node: (1..=NODES).map(homes).collect(),
            nodes_seconds: (1..=NODES).filter_map(|node| cluster.pid(node)).map(machine::cpu_seconds).sum(),
            programs_seconds: machine::cpu_seconds(std::process::id()),
        }
    }

    fn since(&self, before: &Self) -> Load {
        let homes = self.homes_by_node.iter().zip(&before.homes_by_node).map(|(now, then)| now - then);
        let seconds = (self.at - before.at).as_secs_f64();
        Load {
            busiest_percent: (100 * homes.clone().max().unwrap_or_default()).checked_div(homes.sum()),
            node_cores: (self.nodes_seconds - before.nodes_seconds) / seconds,
            program_cores: (self.programs_seconds - before.programs_seconds) / seconds,
        }
    }
}
