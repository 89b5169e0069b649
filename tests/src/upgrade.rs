//! The upgrade drill. It follows `docs/operating/upgrades.md` while a student keeps submitting, and takes the first
//! node back to the old release once.
//!
//! Today's apps refuse a server with an older data format, so the drill calls the API itself.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use lectern_client::{Client, ClientOptions, Secret, v1};
use serde_json::Value;
use tokio::runtime::Runtime;
use tokio::task::JoinHandle;

use crate::cluster::{PASSWORD, TIMEOUT};
use crate::load::{list_submissions, submit_request};
use crate::program::bin;
use crate::{Cluster, wait};

const WRITERS: usize = 4;
/// A writer's pause between two submissions.
const PACE: Duration = Duration::from_millis(10);

/// The result of the drill.
#[derive(Debug)]
pub struct UpgradeReport {
    /// The number of acknowledged submissions.
    pub acknowledged: usize,
    /// The number of acknowledged submissions that are missing afterwards.
    pub lost: usize,
    /// The number of texts that are stored more than once.
    pub duplicated: usize,
    /// The number of nodes whose restart paused the cluster. While any other node was stopped, writes went on.
    pub pauses: u32,
    /// The longest time between two acknowledgements.
    pub longest_pause: Duration,
    /// The format of the data before and after the upgrade.
    pub formats: (u64, u64),
    /// The last line that the old release logged when it refused the converted data. `None` if the format is the same.
    pub downgrade_error: Option<String>,
}

/// The acknowledged texts by submission id, and the time of each acknowledgement.
#[derive(Default)]
struct Tally {
    acknowledged: BTreeMap<String, String>,
    times: Vec<Instant>,
}

struct Writers {
    stop: Arc<AtomicBool>,
    tally: Arc<Mutex<Tally>>,
    running: Vec<JoinHandle<()>>,
}

struct Drill {
    cluster: Cluster,
    writers: Writers,
    /// The status after the latest step.
    status: Value,
    pauses: u32,
}

/// Upgrades a new cluster of `nodes` nodes from the server `old` to the one that was built here. Panics if a node stops
/// unexpectedly, a step times out, or the nodes end with different rows.
pub fn upgrade(nodes: u32, old: &Path) -> UpgradeReport {
    let new = bin("lectern-server");
    let mut cluster = Cluster::bootstrap_with_program(nodes, Some(old.to_owned()));
    cluster.programs = (1..=nodes).map(|node| (node, old.to_owned())).collect();
    cluster.start_all();

    let runtime = Runtime::new().expect("a runtime");
    let student = runtime.block_on(create_course(&cluster));
    let writers = Writers::start(&student, &runtime);
    let status = wait_healthy(&cluster);
    let old_format = format(&status);
    let mut drill = Drill { cluster, writers, status, pauses: 0 };

    let leader = drill.cluster.await_leader();
    let order: Vec<u32> = (1..=nodes).filter(|node| *node != leader).chain([leader]).collect();
    // A single node is a majority, so it converts at once and can't go back.
    if nodes > 1 {
        drill.restart(order[0], &new);
        drill.restart(order[0], old);
    }
    for node in order {
        drill.restart(node, &new);
    }

    let Drill { mut cluster, writers, status, pauses } = drill;
    let tally = writers.finish(&runtime);
    let stored = runtime.block_on(list_submissions(&student));
    let mut by_text: BTreeMap<&str, usize> = BTreeMap::new();
    for text in stored.values() {
        *by_text.entry(text).or_default() += 1;
    }

    cluster.assert_rows_match();
    let new_format = format(&status);
    let downgrade_error = (new_format > old_format).then(|| attempt_downgrade(&mut cluster, old.to_owned()));
    UpgradeReport {
        acknowledged: tally.acknowledged.len(),
        lost: tally.acknowledged.iter().filter(|(id, text)| stored.get(*id) != Some(text)).count(),
        duplicated: by_text.values().filter(|count| **count > 1).count(),
        pauses,
        longest_pause: tally.times.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap_or_default(),
        formats: (old_format, new_format),
        downgrade_error,
    }
}

impl Drill {
    /// Restarts a node with another server, and waits until the next node may be stopped.
    fn restart(&mut self, node: u32, program: &Path) {
        let begins_pause = self.needs(node);
        assert_eq!(self.cluster.terminate(node), Some(0), "node {node}:\n{}", self.cluster.log(node));
        if begins_pause {
            self.pauses += 1;
        } else {
            self.writers.await_more();
        }

        self.cluster.programs.retain(|(number, _)| *number != node);
        self.cluster.programs.push((node, program.to_owned()));
        self.cluster.start_node(node);
        self.status = wait_healthy(&self.cluster);
        self.writers.await_more();
        self.cluster.assert_none_stopped();
    }

    /// Returns true if the nodes that serve are no majority without `node`.
    fn needs(&self, node: u32) -> bool {
        let nodes = self.status["nodes"].as_array().expect("nodes");
        let is_held_back = |other: &Value| other["state"] == "upgrading" || other["state"] == "old_release";
        let serving = nodes.iter().filter(|other| other["node"] != node && !is_held_back(other));
        serving.count() * 2 <= nodes.len()
    }
}

fn wait_healthy(cluster: &Cluster) -> Value {
    cluster.monitor().run(&["status", "--wait-healthy", "5m"]).json()
}

fn format(status: &Value) -> u64 {
    status["feature_level"].as_u64().expect("a feature level")
}

/// Starts a stopped node with the old release, which must refuse the converted data. Returns its last log line.
fn attempt_downgrade(cluster: &mut Cluster, old: PathBuf) -> String {
    cluster.programs = vec![(1, old)];
    cluster.start_node(1);
    assert!(!cluster.await_exit(1).success(), "the old release must refuse the converted data");
    cluster.log(1).lines().last().unwrap_or_default().to_owned()
}

/// Creates the course `cs101` with the assignment `hw1`, and returns the client of its student.
async fn create_course(cluster: &Cluster) -> Client {
    let admin = activate(cluster, "admin", cluster.admin_code()).await;
    let course = || "cs101".to_owned();
    let create = v1::CreateCourseRequest { slug: course(), title: "Invariants".into(), ..Default::default() };
    admin.call(create).await.expect("the course is created");
    let state = Some(v1::CourseState::Available.into());
    let publish = v1::UpdateCourseRequest { course: course(), state, ..Default::default() };
    admin.call(publish).await.expect("the course is published");

    let settings = Some(v1::AssignmentSettings {
        title: "Homework".into(),
        submission_types: vec![v1::SubmissionType::Text.into()],
        published: true,
        ..Default::default()
    });
    let assignment =
        v1::CreateAssignmentRequest { course: course(), slug: "hw1".into(), settings, ..Default::default() };
    admin.call(assignment).await.expect("the assignment is created");

    let account = v1::CreateUserRequest { username: "ada".into(), name: "Ada Lovelace".into(), ..Default::default() };
    admin.call(account).await.expect("the account is created");
    let role = v1::EnrollmentType::Student.into();
    let enrol = v1::EnrollRequest { course: course(), user: "ada".into(), r#type: role, ..Default::default() };
    admin.call(enrol).await.expect("the student is enrolled");

    let issue = v1::IssueCodesRequest { users: vec!["ada".into()], ..Default::default() };
    let mut issued = admin.call(issue).await.expect("a code is issued");
    activate(cluster, "ada", issued.codes.remove(0).code).await
}

/// Activates an account, and returns a client whose calls outlast the pause.
async fn activate(cluster: &Cluster, username: &str, code: String) -> Client {
    let mut options = ClientOptions::new(cluster.endpoints().split(','));
    options.call_deadline = TIMEOUT;
    let client = Client::connect(options).expect("the addresses are valid");

    let request = v1::ActivateRequest {
        username: username.into(),
        code,
        new_password: PASSWORD.into(),
        device_label: "drill".into(),
    };
    let token = client.call(request).await.expect("the code is valid").token;
    client.set_token(Some(Secret::new(token)));
    client
}

impl Writers {
    fn start(client: &Client, runtime: &Runtime) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let tally = Arc::new(Mutex::new(Tally::default()));
        let write = |writer| runtime.spawn(write(client.clone(), writer, Arc::clone(&stop), Arc::clone(&tally)));
        let running = (0..WRITERS).map(write).collect();
        Self { stop, tally, running }
    }

    /// Waits for more acknowledgements, which shows that the cluster serves.
    fn await_more(&self) {
        const MORE: usize = 50;
        let acknowledged = || self.tally.lock().unwrap_or_else(PoisonError::into_inner).times.len();
        let before = acknowledged();
        wait::until_true("work to be acknowledged", || acknowledged() >= before + MORE);
    }

    fn finish(self, runtime: &Runtime) -> Tally {
        self.stop.store(true, Ordering::Relaxed);
        runtime.block_on(async {
            for writer in self.running {
                writer.await.expect("no call failed");
            }
        });
        std::mem::take(&mut self.tally.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

/// Submits texts in a loop until `stop` is set. Panics if any call fails.
async fn write(client: Client, writer: usize, stop: Arc<AtomicBool>, tally: Arc<Mutex<Tally>>) {
    let mut round = 0_u64;
    while !stop.load(Ordering::Relaxed) {
        tokio::time::sleep(PACE).await;
        round += 1;
        let text = format!("writer {writer}, round {round}");
        let response = client.call(submit_request(&text)).await.unwrap_or_else(|error| panic!("{text}: {error}"));
        let mut tally = tally.lock().unwrap_or_else(PoisonError::into_inner);
        tally.acknowledged.insert(response.submission.expect("submitted").submission_id, text);
        tally.times.push(Instant::now());
    }
}
