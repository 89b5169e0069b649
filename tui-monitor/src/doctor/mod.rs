//! The `doctor` subcommand, which checks a cluster and names a remedy for each finding.
//!
//! This file collects the cluster's status and prints the report. The `checks` module evaluates the status, without
//! doing any I/O.

mod checks;
mod histories;
mod nodes;
mod queue;

use std::collections::BTreeMap;
use std::time::Duration;

use lectern_client::{ClusterAddress, Code, Reason, Trust};
use lectern_frontend::features::cluster::Cluster;
use lectern_frontend::session::{Error, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1::{ListWorkersRequest, ListWorkersResponse, WorkerKind, WorkerStatus};
use lectern_tls::Connector;
pub use queue::Queue;
use serde_json::{Value, json};

use crate::launcher;
use crate::local_node::LocalNode;

/// How long a tutor may take to accept a connection.
const PROBE_TIMEOUT: Duration = Duration::from_secs(5);
/// The report is wrapped at `WIDTH` columns. Messages and remedies are indented by `INDENT` columns.
const WIDTH: usize = 80;
const INDENT: usize = 22;

/// The information about a cluster that `doctor` collects before it runs its checks.
struct Facts {
    cluster: Cluster,
    /// The tutors and runners, or the reason why they are unknown.
    workers: std::result::Result<ListWorkersResponse, String>,
    /// The connection error of each unreachable tutor, keyed by the username of the tutor's account.
    unreachable_tutors: BTreeMap<String, String>,
    /// The free space of this machine's node, if it has one.
    local_free_bytes: Option<u64>,
    now_ms: i64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Level {
    Ok,
    /// Needs attention, but nothing is failing yet.
    Warning,
    /// Something fails now, or data is at risk.
    Problem,
}

impl Level {
    pub fn name(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Warning => "warning",
            Self::Problem => "problem",
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Finding {
    pub check: &'static str,
    pub level: Level,
    pub message: String,
    /// Advice on how to fix the issue. Empty if `level` is `Ok`.
    pub remedy: String,
}

/// The result of one run of the checks.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Checkup {
    pub findings: Vec<Finding>,
    pub queue: Queue,
}

/// Replaces the findings about backups, because the demo has nothing worth keeping.
pub fn excuse_backups(findings: &mut Vec<Finding>) {
    findings.retain(|finding| finding.check != "backups");
    let message = "The demo needs none.".into();
    findings.push(Finding { check: "backups", level: Level::Ok, message, remedy: String::new() });
}

pub async fn check(session: &Session) -> Result<Checkup> {
    check_with(session, None).await
}

async fn check_with(session: &Session, local_free_bytes: Option<u64>) -> Result<Checkup> {
    let cluster = Cluster::fetch(session.client()).await.map_err(|error| {
        let advice = "on a node, `systemctl status lectern` shows whether it runs, and `journalctl -u lectern` why not";
        if error.has_reason(Reason::Unreachable) { error.with_advice(advice) } else { error }
    })?;
    let listed = if cluster.leader.is_some() { Some(session.client().call(ListWorkersRequest {}).await) } else { None };
    let (queue, workers) = match listed {
        Some(Ok(list)) => (Queue::of(&list), Ok(list)),
        None => (Queue::Unknown, Err("the cluster has no leader".into())),
        Some(Err(error)) if error.has_reason(Reason::NotAnOperator) => {
            (Queue::Hidden, Err("only operators can see them".into()))
        }
        Some(Err(error)) => (Queue::Unknown, Err(error.to_string())),
    };

    let mut unreachable_tutors = BTreeMap::new();
    for tutor in workers.iter().flat_map(|list| &list.workers).filter(|it| it.kind() == WorkerKind::Tutor && it.running)
    {
        if let Err(problem) = probe(tutor, &session.client().trust()).await {
            unreachable_tutors.insert(tutor.username.clone(), problem);
        }
    }

    let mut findings =
        checks::all(&Facts { cluster, workers, unreachable_tutors, local_free_bytes, now_ms: text::now_ms() });
    queue.check_wait(&mut findings);
    Ok(Checkup { findings, queue })
}

/// Checks the cluster and prints the findings. Fails if any finding has `Level::Problem`; warnings alone don't fail.
pub async fn run(session: &Session, local_node: LocalNode) -> Result<()> {
    let LocalNode { stop_reason, free_bytes } = local_node;
    let full_disk = free_bytes.and_then(checks::full_local_disk);
    let Checkup { mut findings, queue } = match check_with(session, free_bytes).await {
        Err(_) if stop_reason.is_some() || full_disk.is_some() => {
            Checkup { findings: full_disk.into_iter().collect(), ..Checkup::default() }
        }
        result => result?,
    };
    if launcher::is_demo() {
        excuse_backups(&mut findings);
    }
    if let Some(reason) = stop_reason {
        let message = format!("The node on this machine has stopped: {reason}.");
        let remedy = "Keep its data directory, and see docs/operating/emergencies.md.".into();
        findings.insert(0, Finding { check: "nodes", level: Level::Problem, message, remedy });
    }

    let count = |level| findings.iter().filter(|finding| finding.level == level).count();
    let (problems, warnings) = (count(Level::Problem), count(Level::Warning));
    let rows: Vec<Value> = findings.iter().map(Finding::json).collect();
    let value = json!({
        "problems": problems, "warnings": warnings, "findings": rows,
        "queued_tests": queue.length(), "oldest_wait_seconds": queue.oldest_wait_seconds(),
    });
    session.show(value, || findings.iter().map(Finding::text).collect::<Vec<_>>().join("\n"))?;
    if problems == 0 {
        return Ok(());
    }
    let message = format!("the cluster has {}", text::count(problems, "problem", "problems"));
    Err(Error::refused(Code::FailedPrecondition, Reason::Unhealthy, message)
        .with_advice("follow the remedies, then check again"))
}

/// Connects to a tutor as a student's program would, which also verifies its certificate.
async fn probe(tutor: &WorkerStatus, trust: &Trust) -> std::result::Result<(), String> {
    let address = tutor.address.parse::<ClusterAddress>().map_err(|error| error.to_string())?;
    let connector = trust.tutor_connector().filter(|_| tutor.secure).unwrap_or_else(Connector::plaintext);
    connector.resolve(&tutor.address).await;
    match tokio::time::timeout(PROBE_TIMEOUT, connector.connect(&address.host, address.port)).await {
        Ok(connected) => connected.map(drop).map_err(|error| error.to_string()),
        Err(_) => Err("it timed out".into()),
    }
}

impl Finding {
    fn json(&self) -> Value {
        let remedy = Some(&self.remedy).filter(|remedy| !remedy.is_empty());
        json!({"check": self.check, "level": self.level.name(), "message": self.message, "remedy": remedy})
    }

    fn text(&self) -> String {
        let remedy = (!self.remedy.is_empty()).then(|| format!("Remedy: {}", self.remedy));
        let wrap = |part: &String| text::wrapped(&text::clean(part), Some(WIDTH - INDENT));
        let body = [&self.message].into_iter().chain(&remedy).map(wrap).collect::<Vec<_>>().join("\n");
        let body = body.replace('\n', &format!("\n{:INDENT$}", ""));
        format!("{:8}{:14}{body}", self.level.name(), self.check)
    }
}
