//! The checks that `doctor` runs. Each check reports warnings and problems, or a one-line summary if there are none.

use std::collections::BTreeSet;

use lectern_frontend::text;
use lectern_proto::v1::{
    BackupSchedule, BackupStep, MaintenanceStatus, NodeStatus, StallCause, WorkerKind, WorkerStatus,
};

use super::{Facts, Finding, Level, Queue, histories, nodes};

const HOUR_MS: i64 = 60 * 60 * 1000;
const DAY_MS: i64 = 24 * HOUR_MS;
/// A certificate or token gets a warning if it expires within this time.
const EXPIRY_WARNING_MS: i64 = 30 * DAY_MS;
/// The CA's certificate gets a warning if it expires within this time. The warning comes earlier than for other
/// certificates, because replacing the CA takes planning.
const CA_WARNING_MS: i64 = 180 * DAY_MS;
/// How long a backup may take before it is overdue. With a shorter interval, it may take one interval.
const BACKUP_GRACE_MS: i64 = 2 * HOUR_MS;
/// A node can't be the leader if its clock differs from the other nodes' clocks by more than this.
const MAX_CLOCK_OFFSET_SECONDS: f64 = 1.0;
/// How far the cluster's shared time may be ahead of the leader's system clock. A larger gap is reported, because the
/// system clock would take too long to catch up.
const MAX_TIME_AHEAD_MS: i64 = 60_000;
/// A node needs this much free space to start.
const MIN_FREE_BYTES: u64 = 128 << 20;

pub(super) fn all(facts: &Facts) -> Vec<Finding> {
    type Check = fn(&Facts, &mut Report) -> String;
    let checks: [(&str, Check); 8] = [
        ("nodes", nodes::check),
        ("clocks", clocks),
        ("certificates", |facts, report| facts.with_unchecked(&certificates(facts, report))),
        ("disks", |facts, report| facts.with_unchecked(&disks(facts, report))),
        ("backups", backups),
        ("versions", versions),
        ("runners", |facts, report| workers(facts, WorkerKind::Runner, report)),
        ("tutors", |facts, report| workers(facts, WorkerKind::Tutor, report)),
    ];
    let mut report = Report { check: "", findings: Vec::new() };
    for (name, check) in checks {
        report.check = name;
        let before = report.findings.len();
        let summary = check(facts, &mut report);
        if report.findings.len() == before {
            report.add(Level::Ok, summary, "");
        }
    }
    report.findings
}

pub(super) struct Report {
    /// The name of the running check.
    check: &'static str,
    findings: Vec<Finding>,
}

impl Report {
    pub(super) fn add(&mut self, level: Level, message: impl Into<String>, remedy: impl Into<String>) {
        self.findings.push(Finding { check: self.check, level, message: message.into(), remedy: remedy.into() });
    }

    /// Reports `subject` if it has expired, or expires within `warning_ms`.
    fn expiry(&mut self, subject: &str, left_ms: i64, warning_ms: i64, remedy: &str) {
        if left_ms <= 0 {
            self.add(Level::Problem, format!("{subject} has expired."), remedy);
        } else if left_ms < warning_ms {
            self.add(Level::Warning, format!("{subject} expires in {}.", days(left_ms)), remedy);
        }
    }
}

impl Facts {
    /// Returns the statuses of the nodes that answered.
    pub(super) fn answers(&self) -> impl Iterator<Item = &NodeStatus> {
        self.cluster.nodes.values().filter(|node| node.reachable).map(|node| &node.status)
    }

    /// Names the nodes that didn't answer after the summary of a check that asks each node.
    fn with_unchecked(&self, summary: &str) -> String {
        let silent = self.cluster.nodes.iter().filter(|(_, node)| !node.reachable);
        let silent: Vec<String> = silent.map(|(number, _)| format!("node {number}")).collect();
        if silent.is_empty() { summary.into() } else { format!("{summary} Not checked: {}.", silent.join(", ")) }
    }

    /// Returns each node's id with the status of its certificates and backups. Skips nodes that don't report this.
    fn maintenance(&self) -> impl Iterator<Item = (u64, &MaintenanceStatus)> {
        self.answers().filter_map(|node| Some((node.node_id, node.maintenance.as_ref()?)))
    }
}

fn days(ms: i64) -> String {
    text::count(ms / DAY_MS, "day", "days")
}

fn clocks(facts: &Facts, report: &mut Report) -> String {
    for node in facts.answers() {
        let offset = node.clock_offset_seconds.unwrap_or_default().abs();
        if offset > MAX_CLOCK_OFFSET_SECONDS {
            let message = format!("The clock of node {} is {offset:.1} s away from the others.", node.node_id);
            report.add(Level::Problem, message, "Run NTP there: `timedatectl set-ntp true`.");
        }
    }
    match facts.cluster.time {
        None => report.add(Level::Warning, "Cluster time is unknown without a leader.", "See the nodes' findings."),
        Some(time) if time.unconfirmed => report.add(
            Level::Problem,
            "Cluster time is unconfirmed, so nothing opens and nothing is late.",
            "Run NTP on every node: `timedatectl set-ntp true`. Without a time server, set `trust_clock = true` in \
             server.toml, and restart.",
        ),
        Some(time) if time.ahead_ms > MAX_TIME_AHEAD_MS => report.add(
            Level::Problem,
            format!(
                "Cluster time is {} ahead of the leader's clock.",
                text::span(time.ahead_ms.unsigned_abs() / 1_000)
            ),
            "Check the nodes' clocks, then run `lectern-monitor correct-time`.",
        ),
        Some(_) => {}
    }
    "Cluster time is confirmed.".into()
}

fn certificates(facts: &Facts, report: &mut Report) -> String {
    let has_any_key = facts.maintenance().any(|(_, it)| it.has_ca_key);
    for (node, status) in facts.maintenance() {
        let Some(expires_at_ms) = status.certificate_expires_at_ms else { continue };
        let remedy = if status.has_ca_key {
            format!("The node failed to renew it; `journalctl -u lectern` on node {node} says why.")
        } else {
            format!("Run `lectern-server certs node --node {node} --renew`, and copy both files to the node.")
        };
        report.expiry(
            &format!("The certificate of node {node}"),
            expires_at_ms - facts.now_ms,
            EXPIRY_WARNING_MS,
            &remedy,
        );
        if has_any_key && !status.has_ca_key {
            let message = format!("Node {node} lacks the CA's key. No node or tutor can join while it leads.");
            report.add(Level::Warning, message, "See docs/operating/setup-by-hand.md.");
        }
    }
    if let Some(expires_at_ms) = facts.maintenance().filter_map(|(_, it)| it.ca_expires_at_ms).min() {
        let remedy = "Replace it: see docs/operating/setup-by-hand.md.";
        report.expiry("The certificate authority", expires_at_ms - facts.now_ms, CA_WARNING_MS, remedy);
    }
    match facts.maintenance().filter_map(|(_, it)| it.certificate_expires_at_ms).min() {
        Some(at_ms) if has_any_key => format!("Valid for {}. The nodes renew them.", days(at_ms - facts.now_ms)),
        Some(at_ms) => format!("Valid for {}.", days(at_ms - facts.now_ms)),
        None if facts.maintenance().next().is_none() => not_reported(report),
        None => "None: the cluster only listens on this machine.".into(),
    }
}

fn not_reported(report: &mut Report) -> String {
    report.add(Level::Warning, "Not checked: the nodes run an older release.", "Upgrade them.");
    String::new()
}

/// Reports this machine's disk if it is too full for a node. A stopped node can't say so itself.
pub(super) fn full_local_disk(free_bytes: u64) -> Option<Finding> {
    (free_bytes < MIN_FREE_BYTES).then(|| Finding {
        check: "disks",
        level: Level::Problem,
        message: format!("This machine has only {} free for its node's data.", text::size(free_bytes)),
        remedy: "A node stops when its disk is full. Free some space, then `systemctl start lectern`.".into(),
    })
}

fn disks(facts: &Facts, report: &mut Report) -> String {
    if facts.cluster.reachable() < facts.cluster.nodes.len() {
        report.findings.extend(facts.local_free_bytes.and_then(full_local_disk));
    }
    for node in facts.answers() {
        let Some(stall) = node.stall.filter(|stall| stall.cause() == StallCause::Disk) else { continue };
        let span = text::span(stall.duration_ms / 1_000);
        let message = format!("Node {} is stalled: its disk has completed no write for {span}.", node.node_id);
        report.add(Level::Problem, message, "Check its storage; `dmesg` on that machine shows I/O errors.");
    }
    for NodeStatus { node_id, damage, .. } in facts.answers().filter(|node| !node.damage.is_empty()) {
        let remedy = if facts.cluster.voters().iter().all(|voter| voter == node_id) {
            "Check the disk, and restore a backup: `lectern-server restore --help`.".into()
        } else {
            format!("Check the disk, let the machine join again, and run `lectern-monitor remove {node_id}`.")
        };
        report.add(Level::Problem, format!("On node {node_id}, {damage}."), remedy);
    }
    for (node, _) in facts.maintenance().filter(|(_, it)| it.has_data_set_aside) {
        let message = format!("Node {node} keeps data from before a recovery, which deletions don't reach.");
        report.add(Level::Warning, message, "When you no longer need it, delete set-aside/ in its data directory.");
    }
    let measured = || facts.answers().filter(|node| node.disk_total_bytes > 0);
    for node in measured() {
        let NodeStatus { node_id, disk_free_bytes: free, disk_reserve_bytes: reserve, disk_total_bytes: total, .. } =
            *node;
        let message = format!("Node {node_id} has {} of {} free", text::size(free), text::size(total));
        let remedy = "Free some space, enlarge the disk, or delete old courses.";
        if free < reserve {
            report.add(Level::Problem, format!("{message}, too little for uploads."), remedy);
        } else if free < reserve.saturating_mul(2).max(total / 10) {
            report.add(Level::Warning, format!("{message}."), remedy);
        }
    }
    let least = measured().map(|node| node.disk_free_bytes).min();
    least.map_or_else(|| "Not measured yet.".into(), |free| format!("At least {} free.", text::size(free)))
}

fn backups(facts: &Facts, report: &mut Report) -> String {
    for (node, _) in facts.maintenance().filter(|(_, it)| it.backup_damaged) {
        let remedy = "Check both disks. `systemctl start lectern-backup` on that node replaces damaged files. If this \
                      stays, see docs/operating/backups.md.";
        report.add(Level::Problem, format!("A backup of node {node} failed its verification."), remedy);
    }
    backup_job(facts, report);
    for node in facts.answers() {
        let Some(fork) = node.maintenance.as_ref().and_then(|it| it.backup_fork) else { continue };
        let message = format!(
            "The backups hold two histories. Node {} is at entry {}, and doesn't continue the backup of {}, which ends \
             at entry {}.",
            node.node_id,
            node.applied_index,
            text::time(fork.created_at_ms),
            fork.last_index
        );
        let remedy = format!("Look for lost work in that backup, which `prune` keeps. {}", histories::MANUAL);
        report.add(Level::Problem, message, remedy);
    }

    let set_up = "On a node: `sudo lectern-server setup --host NAME --backup-to DIR`";
    let made = facts.maintenance().filter_map(|(node, it)| Some((it.last_backup_at_ms?, node, it)));
    let Some((at_ms, node, status)) = made.max_by_key(|(at_ms, ..)| *at_ms) else {
        if facts.maintenance().next().is_none() {
            return not_reported(report);
        }
        let remedy = format!("{set_up}. If backups are set up: `systemctl start lectern-backup`.");
        report.add(Level::Problem, "None of the running nodes has a backup.", remedy);
        return String::new();
    };
    let age_ms = (facts.now_ms - at_ms).max(0);
    let summary = format!("The last one, of node {node}, is {} old.", text::span(age_ms.unsigned_abs() / 1_000));

    let schedule = status.backup_schedule.unwrap_or(BackupSchedule { interval_ms: DAY_MS, last_at_ms: at_ms });
    let waited_ms = facts.now_ms - schedule.last_at_ms;
    if waited_ms - schedule.interval_ms > schedule.interval_ms.min(BACKUP_GRACE_MS) {
        let message = format!(
            "A backup of node {node} is overdue. The last scheduled one is {} old, and the interval is {}.",
            text::span(waited_ms.unsigned_abs() / 1_000),
            text::span(schedule.interval_ms.unsigned_abs() / 1_000)
        );
        let remedy = format!(
            "On node {node}, read `journalctl -u lectern-backup`, and run `systemctl enable --now lectern-backup.timer`."
        );
        report.add(Level::Problem, message, remedy);
    }
    if status.backup_shares_disk {
        let message = format!("They are on the same disk as the data of node {node}.");
        report.add(Level::Warning, message, format!("{set_up}, with DIR on another disk or in S3."));
    }
    summary
}

fn backup_job(facts: &Facts, report: &mut Report) {
    for (node, status) in facts.maintenance() {
        for failure in &status.backup_failures {
            let what = match failure.step() {
                BackupStep::Backup | BackupStep::Unspecified => "Backing up",
                BackupStep::Verify => "Verifying the backup of",
                BackupStep::Prune => "Deleting old backups of",
            };
            let age = text::span((facts.now_ms - failure.failed_at_ms).max(0).unsigned_abs() / 1_000);
            // Only operators get the error.
            let error = text::clean(&failure.error);
            let cause = if error.is_empty() { error } else { format!(": {}", error.trim_end_matches('.')) };

            let remedy = format!(
                "On node {node}, read `journalctl -u lectern-backup`, fix the cause, and run `systemctl start \
                 lectern-backup`."
            );
            report.add(Level::Problem, format!("{what} node {node} failed {age} ago{cause}."), remedy);
        }

        if status.backup_keeps_versions {
            let message = format!("The bucket of node {node} has versioning, so it keeps deleted personal data.");
            let remedy = "Add a lifecycle rule that expires noncurrent versions, and let the key read the lifecycle \
                          rules. See docs/operating/backups.md.";
            report.add(Level::Warning, message, remedy);
        }
    }
}

fn versions(facts: &Facts, report: &mut Report) -> String {
    let versions: BTreeSet<&str> = facts.answers().map(|node| node.version.as_str()).collect();
    if versions.len() > 1 {
        let list: Vec<_> = facts.answers().map(|node| format!("node {} runs {}", node.node_id, node.version)).collect();
        let remedy = "Install the newest release on the others, and restart them one at a time.";
        report.add(Level::Warning, format!("They differ: {}.", list.join(", ")), remedy);
    }
    if let Some(node) = facts.answers().find(|node| !node.refused_in_upgrade.is_empty()) {
        let message = format!(
            "The upgrade refused changes that were still in the old release's log: {}.",
            node.refused_in_upgrade.join(", ")
        );
        let remedy = "The old release may have refused them too. `lectern-instructor audit list --action upgrade.refuse` \
                      says who made them and why they failed. This warning ends after 30 days.";
        report.add(Level::Warning, message, remedy);
    }
    format!("Release {}, feature level {}.", versions.first().unwrap_or(&"?"), facts.cluster.feature_level)
}

fn workers(facts: &Facts, kind: WorkerKind, report: &mut Report) -> String {
    let list = match &facts.workers {
        Ok(list) => list,
        Err(why) => {
            let remedy = "Run this with sudo on a node, once the other findings are resolved.";
            report.add(Level::Warning, format!("Not checked: {why}."), remedy);
            return String::new();
        }
    };
    let name = if kind == WorkerKind::Tutor { "tutor" } else { "runner" };
    let add = format!("`lectern-monitor add {name} HOST`");
    let queue = Queue::of(list);
    let waiting = if kind == WorkerKind::Runner && queue.has_work() {
        format!(" Queue: {}.", queue.label())
    } else {
        String::new()
    };

    let accounts: Vec<&WorkerStatus> = list.workers.iter().filter(|worker| worker.kind() == kind).collect();
    for worker in &accounts {
        let WorkerStatus { username, token_expires_at_ms, running, address, pause_reason, .. } = worker;
        let suspend = format!("If it is gone for good: `lectern-instructor account suspend {username}`.");
        let left_ms = token_expires_at_ms.map_or(0, |at_ms| at_ms - facts.now_ms);
        let renew = format!("Join again: {add}. {suspend}");
        report.expiry(&format!("The token of {username}"), left_ms, EXPIRY_WARNING_MS, &renew);
        let restart = format!("On its machine, see `systemctl status lectern-{name}`");
        if !running && left_ms > 0 {
            report.add(Level::Problem, format!("{username} is not running.{waiting}"), format!("{restart}. {suspend}"));
        } else if let Some(why) = facts.unreachable_tutors.get(username).filter(|_| left_ms > 0) {
            let message = format!("{username} can't be reached at {address}: {why}.");
            report.add(Level::Problem, message, format!("{restart}, and open the port. For a new certificate: {add}."));
        } else if worker.has_other_format {
            let message = format!("{username} gets no work: {pause_reason}.{waiting}");
            report.add(Level::Problem, message, "Install the nodes' release on its machine, and restart it.");
        } else if !pause_reason.is_empty() {
            let message = format!("{username} is paused: {}.{waiting}", pause_reason.trim_end_matches('.'));
            report.add(Level::Problem, message, "Run `sudo lectern-runner check` on its machine.");
        }
    }
    if kind == WorkerKind::Runner && accounts.is_empty() && list.checks_waiting {
        report.add(
            Level::Problem,
            format!("Submissions wait for their tests, but there is no runner.{waiting}"),
            format!("Add one: {add}."),
        );
    }
    match accounts.len() {
        0 => format!("None. To add one: {add}."),
        count => format!("{count} running.{waiting}"),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use lectern_frontend::features::cluster::{Cluster, Member};
    use lectern_proto::v1::{self, ClusterTime, ListWorkersResponse};

    use super::*;

    const NOW: i64 = 1_800_000_000_000;
    const MISSED_HOURLY: BackupSchedule = BackupSchedule { interval_ms: HOUR_MS, last_at_ms: NOW - 3 * HOUR_MS };

    /// Returns three nodes, a runner and a tutor, all in good order.
    fn healthy() -> Facts {
        let node = |node_id| {
            let maintenance = Some(MaintenanceStatus {
                certificate_expires_at_ms: Some(NOW + 300 * DAY_MS),
                ca_expires_at_ms: Some(NOW + 3_000 * DAY_MS),
                has_ca_key: true,
                last_backup_at_ms: (node_id == 1).then_some(NOW - HOUR_MS),
                backup_shares_disk: false,
                ..MaintenanceStatus::default()
            });
            let (disk_free_bytes, disk_total_bytes, disk_reserve_bytes) = (50 << 30, 100 << 30, 1 << 30);
            let version = "0.3.0".into();
            let status = NodeStatus {
                node_id,
                uptime_seconds: 60,
                version,
                disk_free_bytes,
                disk_total_bytes,
                disk_reserve_bytes,
                maintenance,
                ..NodeStatus::default()
            };
            (node_id, Member { status, reachable: true })
        };
        let worker = |kind: WorkerKind, username: &str| WorkerStatus {
            kind: kind.into(),
            username: username.into(),
            token_expires_at_ms: Some(NOW + 300 * DAY_MS),
            running: true,
            ..WorkerStatus::default()
        };
        let time = Some(ClusterTime::default());
        let workers = vec![worker(WorkerKind::Runner, "r"), worker(WorkerKind::Tutor, "t")];
        Facts {
            cluster: Cluster { leader: Some(1), nodes: (1..=3).map(node).collect(), time, ..Cluster::default() },
            workers: Ok(ListWorkersResponse {
                workers,
                checks_waiting: true,
                queued_checks: Some(12),
                oldest_wait_ms: None,
            }),
            unreachable_tutors: BTreeMap::new(),
            local_free_bytes: None,
            now_ms: NOW,
        }
    }

    fn node(facts: &mut Facts) -> &mut NodeStatus {
        &mut facts.cluster.nodes.get_mut(&1).unwrap().status
    }

    fn maintenance(facts: &mut Facts) -> &mut MaintenanceStatus {
        node(facts).maintenance.as_mut().unwrap()
    }

    fn failed_prune() -> v1::BackupFailure {
        v1::BackupFailure {
            step: BackupStep::Prune.into(),
            failed_at_ms: NOW - HOUR_MS,
            error: "403 AccessDenied".into(),
        }
    }

    fn accounts(facts: &mut Facts) -> &mut Vec<WorkerStatus> {
        &mut facts.workers.as_mut().unwrap().workers
    }

    #[test]
    fn healthy_cluster_passes_every_check() {
        let findings = all(&healthy());
        assert!(findings.len() == 8 && findings.iter().all(|finding| finding.level == Level::Ok), "{findings:?}");
    }

    #[test]
    fn each_fault_is_reported_exactly_once() {
        use Level::{Problem, Warning};
        type Fault = fn(&mut Facts);
        let faults: [(Fault, &str, Level, &str); 34] = [
            (|it| maintenance(it).backup_failures = vec![failed_prune()], "backups", Problem, "fix the cause"),
            (|it| maintenance(it).backup_keeps_versions = true, "backups", Warning, "noncurrent"),
            (|it| node(it).other_histories = other(v1::HistoryKind::Recovered), "nodes", Problem, "Keep this cluster"),
            (|it| node(it).other_histories = other(v1::HistoryKind::Former), "nodes", Problem, "set-aside"),
            (|it| maintenance(it).backup_fork = Some(v1::BackupFork::default()), "backups", Problem, "lost work"),
            (|it| maintenance(it).backup_schedule = Some(MISSED_HOURLY), "backups", Problem, "timer"),
            (|it| silence(it, &[3]), "nodes", Problem, "its disk"),
            (|it| drop(it.cluster.broken_links.insert((2, 3), "refused".into())), "nodes", Problem, "reach each other"),
            (|it| node(it).rolled_back_nodes = vec![3], "nodes", Problem, "remove 3"),
            (|it| node(it).forked_nodes = vec![3], "nodes", Problem, "recover"),
            (|it| node(it).damage = "9.blob is damaged".into(), "disks", Problem, "remove 1"),
            (|it| maintenance(it).has_data_set_aside = true, "disks", Warning, "set-aside"),
            (|it| maintenance(it).backup_damaged = true, "backups", Problem, "replaces"),
            (|it| it.cluster.nodes.get_mut(&3).unwrap().reachable = false, "nodes", Problem, "remove 3"),
            (|it| it.cluster.leader = None, "nodes", Problem, "election"),
            (|it| node(it).clock_offset_seconds = Some(-2.0), "clocks", Problem, "NTP"),
            (|it| it.cluster.time.as_mut().unwrap().unconfirmed = true, "clocks", Problem, "trust_clock"),
            (|it| it.cluster.time.as_mut().unwrap().ahead_ms = HOUR_MS, "clocks", Problem, "correct-time"),
            (|it| maintenance(it).certificate_expires_at_ms = Some(NOW + DAY_MS), "certificates", Warning, "renew"),
            (|it| maintenance(it).ca_expires_at_ms = Some(NOW), "certificates", Problem, "Replace"),
            (|it| maintenance(it).has_ca_key = false, "certificates", Warning, "setup-by-hand.md"),
            (|it| node(it).disk_free_bytes = 5 << 30, "disks", Warning, "Free"),
            (|it| node(it).disk_free_bytes = 5 << 20, "disks", Problem, "Free"),
            (|it| maintenance(it).last_backup_at_ms = None, "backups", Problem, "--backup-to"),
            (|it| maintenance(it).last_backup_at_ms = Some(NOW - 2 * DAY_MS), "backups", Problem, "timer"),
            (|it| maintenance(it).backup_shares_disk = true, "backups", Warning, "another disk"),
            (|it| node(it).version = "0.2.0".into(), "versions", Warning, "newest"),
            (|it| node(it).refused_in_upgrade = vec!["entry 372 (SetGrade)".into()], "versions", Warning, "audit"),
            (|it| accounts(it)[0].running = false, "runners", Problem, "systemctl"),
            (|it| accounts(it)[0].pause_reason = "no sandbox".into(), "runners", Problem, "lectern-runner check"),
            (|it| accounts(it)[0].has_other_format = true, "runners", Problem, "Install the nodes' release"),
            (|it| drop(accounts(it).remove(0)), "runners", Problem, "add runner"),
            (|it| accounts(it)[1].token_expires_at_ms = Some(NOW + DAY_MS), "tutors", Warning, "add tutor"),
            (|it| drop(it.unreachable_tutors.insert("t".into(), "refused".into())), "tutors", Problem, "port"),
        ];
        for (fault, check, level, remedy) in faults {
            let mut facts = healthy();
            fault(&mut facts);
            let found: Vec<_> = all(&facts).into_iter().filter(|finding| finding.level != Level::Ok).collect();
            let [finding] = &found[..] else { panic!("{check}, {remedy}: {found:?}") };
            assert!((finding.check, finding.level) == (check, level) && finding.remedy.contains(remedy), "{finding:?}");
            assert!(finding.text().lines().all(|line| line.chars().count() <= 80), "{}", finding.text());
        }
    }

    #[test]
    fn runners_finding_names_the_queue() {
        let message = |facts: &Facts, check| all(facts).into_iter().find(|it| it.check == check).unwrap().message;
        let mut facts = healthy();
        assert_eq!(message(&facts, "runners"), "1 running. Queue: 12 test runs waiting.");
        assert_eq!(message(&facts, "tutors"), "1 running.");

        accounts(&mut facts)[0].running = false;
        assert_eq!(message(&facts, "runners"), "r is not running. Queue: 12 test runs waiting.");
    }

    #[test]
    fn missing_data_is_reported_as_not_checked() {
        let mut facts = Facts { workers: Err("only operators can see them".into()), ..healthy() };
        facts.cluster.nodes.values_mut().for_each(|node| node.status.maintenance = None);
        let unchecked = all(&facts).into_iter().filter(|finding| finding.message.starts_with("Not checked"));
        assert_eq!(unchecked.map(|it| it.check).collect::<Vec<_>>(), ["certificates", "backups", "runners", "tutors"]);
    }

    fn other(kind: v1::HistoryKind) -> Vec<v1::OtherHistory> {
        vec![v1::OtherHistory { kind: kind.into(), node_id: 3, last_index: 40, ..Default::default() }]
    }

    #[test]
    fn reverted_majority_may_hold_newer_work() {
        let mut facts = healthy();
        facts.cluster.nodes.get_mut(&3).unwrap().reachable = false;
        node(&mut facts).applied_index = 31;
        node(&mut facts).rolled_back_nodes = vec![2, 3];
        node(&mut facts).other_histories = other(v1::HistoryKind::Diverged);

        let message = all(&facts).remove(0).message;

        for part in ["newer work", "Node 1 ends at entry 31", "Node 3 ends at entry 40"] {
            assert!(message.contains(part), "{message}");
        }
    }

    /// Makes the leader report that these nodes are connected, but acknowledge nothing.
    fn silence(facts: &mut Facts, silent: &[u64]) {
        let member = |&node_id: &u64| v1::Member { node_id, silent_ms: Some(9_000), ..Default::default() };
        let membership = Some(v1::Membership { members: silent.iter().map(member).collect(), ..Default::default() });
        facts.cluster.views.insert(1, v1::GetStatusResponse { leader_id: 1, membership, ..Default::default() });
    }

    fn complaints(facts: &Facts) -> Vec<String> {
        all(facts).into_iter().filter(|it| it.level != Level::Ok).map(|it| it.message).collect()
    }

    #[test]
    fn only_the_stalled_node_is_blamed() {
        let outage = "Stalled: node 1 can't save changes. Nobody can submit.";
        let mut facts = healthy();
        silence(&mut facts, &[2, 3]);
        assert_eq!(complaints(&facts), [outage, "Node 1 is stalled: it leads, but its entries reach no majority."]);

        node(&mut facts).stall = Some(v1::Stall { cause: StallCause::Disk.into(), duration_ms: 9_000 });
        assert_eq!(complaints(&facts), [outage, "Node 1 is stalled: its disk has completed no write for 9 seconds."]);
    }

    /// The cluster still works, but the check of the nodes must not call all of them up.
    #[test]
    fn follower_with_hung_disk_is_not_up() {
        let mut facts = healthy();
        let follower = &mut facts.cluster.nodes.get_mut(&3).unwrap().status;
        follower.stall = Some(v1::Stall { cause: StallCause::Disk.into(), duration_ms: 9_000 });

        let summary = "2 of 3 nodes are up. One more failure stops submissions.";
        assert_eq!(complaints(&facts), [summary, "Node 3 is stalled: its disk has completed no write for 9 seconds."]);
    }

    #[test]
    fn followers_lossy_link_is_reported() {
        let mut facts = healthy();
        let nodes = [1, 2].map(|node_id| NodeStatus { node_id, large_packets_lost: true, ..Default::default() }).into();
        facts.cluster.views.insert(3, v1::GetStatusResponse { leader_id: 1, nodes, ..Default::default() });
        assert_eq!(complaints(&facts), ["Node 3 loses full-size packets on its link to node 1 and to node 2."]);
    }

    /// Returns a cluster in which node 1 fails to connect to the `silent` nodes.
    fn with_silent(silent: &[u64], failure: v1::ConnectFailure) -> Facts {
        let mut facts = healthy();
        let mut view = v1::GetStatusResponse { leader_id: 1, ..Default::default() };
        for &node_id in silent {
            facts.cluster.nodes.get_mut(&node_id).unwrap().reachable = false;
            view.nodes.push(NodeStatus { node_id, connect_failure: failure.into(), ..Default::default() });
        }
        facts.cluster.views.insert(1, view);
        facts
    }

    #[test]
    fn silent_node_is_called_down_only_if_it_refuses_connections() {
        let cases = [
            (v1::ConnectFailure::Refused, "is down.", "Start it"),
            (v1::ConnectFailure::NoAnswer, "is down or cut off.", "network"),
            (v1::ConnectFailure::HandshakeStuck, "finishes no handshake.", "MTU"),
        ];
        for (failure, message, remedy) in cases {
            let finding = all(&with_silent(&[3], failure)).remove(0);
            assert!(finding.message.ends_with(message) && finding.remedy.contains(remedy), "{finding:?}");
        }
    }

    /// The others may be taking submissions, which `recover` or `remove` would put at risk.
    #[test]
    fn node_that_may_be_cut_off_is_not_told_to_recover() {
        let findings = all(&with_silent(&[2, 3], v1::ConnectFailure::NoAnswer));

        assert!(findings[0].message.contains("may be cut off"), "{findings:?}");
        assert!(findings.iter().all(|it| !it.remedy.contains("recover --help") && !it.remedy.contains("remove")));
    }

    #[test]
    fn disk_of_a_stopped_node_is_not_called_ok() {
        let disks = |facts: &Facts| all(facts).into_iter().find(|it| it.check == "disks").unwrap();
        let mut facts = with_silent(&[3], v1::ConnectFailure::Refused);
        assert!(disks(&facts).message.ends_with("free. Not checked: node 3."));

        facts.local_free_bytes = Some(4_096);
        assert_eq!(disks(&facts).level, Level::Problem);
    }

    #[test]
    fn blocked_client_port_is_reported() {
        let mut facts = healthy();
        let leader = NodeStatus { node_id: 1, client_unreachable: true, ..Default::default() };
        facts
            .cluster
            .views
            .insert(2, v1::GetStatusResponse { leader_id: 1, nodes: vec![leader], ..Default::default() });
        assert_eq!(complaints(&facts), ["Node 2 can't forward calls to node 1."]);
    }
}
