//! Defines the node's Prometheus metrics and serves them over HTTP.

use std::io;
use std::time::Duration;

use lectern_base::metrics::{BuildError, Exporter, Metric, register};
use tokio::net::TcpListener;

use crate::descriptors::COLLECTOR_CONNECTIONS;
use crate::limits::ConnectionCapacity;
use crate::listener::{Listener, incoming};
use crate::tls::Tls;

/// Histogram buckets for durations in seconds, ranging from a fast disk sync to a slow election.
const SECONDS: &[f64] =
    &[0.000_1, 0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0];
/// Histogram buckets for numbers of log entries.
const ENTRIES: &[f64] = &[1.0, 2.0, 5.0, 10.0, 20.0, 50.0, 100.0, 200.0, 500.0, 1_000.0, 5_000.0];

pub(crate) const SIZES_INTERVAL: Duration = Duration::from_secs(5);

/// All metrics that a node exports, apart from the process metrics in [`lectern_base::metrics::OF_PROCESS`].
pub const METRICS: &[Metric] = &[
    Metric::gauge("lectern_build_info", "1, with the version of this program").labelled(),
    Metric::gauge("lectern_feature_level", "The format of this node's stored data"),
    Metric::gauge("lectern_cluster_time_seconds", "Cluster time as this node knows it, Unix seconds"),
    Metric::gauge("lectern_raft_term", "Current term"),
    Metric::gauge("lectern_raft_commit_index", "Last committed entry"),
    Metric::gauge("lectern_raft_applied_index", "Last applied entry"),
    Metric::gauge("lectern_raft_last_index", "Last entry of the log"),
    Metric::gauge("lectern_raft_leader", "Number of the leader as this node knows it, 0 when none"),
    Metric::gauge("lectern_raft_is_leader", "1 while this node leads"),
    Metric::counter("lectern_raft_elections_total", "Elections that this node started"),
    Metric::counter(
        "lectern_raft_disk_hand_overs_total",
        "Times this node handed over leadership because its disk was slow or nearly full",
    ),
    Metric::histogram("lectern_log_fsync_seconds", "Syncs of the log"),
    Metric::counter("lectern_proposals_total", "Commands proposed at this node"),
    Metric::gauge("lectern_proposals_waiting", "Proposals that wait for their outcome"),
    Metric::gauge("lectern_reads_waiting", "Reads that wait for a read point"),
    Metric::histogram("lectern_apply_batch_entries", "Entries in one batch of apply"),
    Metric::counter("lectern_applied_entries_total", "Entries applied"),
    Metric::gauge("lectern_raft_stalled", "1 while the disk hangs, or this leader's entries reach no majority"),
    Metric::gauge("lectern_files_blocked", "1 while writes commit but files don't get in, by cause"),
    Metric::gauge("lectern_peer_reachable", "1 while the stream to the peer is open").labelled(),
    Metric::counter(
        "lectern_peer_messages_dropped_total",
        "Messages to a peer that were dropped because its queue was full",
    )
    .labelled(),
    Metric::gauge("lectern_membership_voters", "Voters, as this node knows"),
    Metric::gauge("lectern_membership_learners", "Learners, as this node knows"),
    Metric::gauge(
        "lectern_membership_not_replicating",
        "On the leader, members that take neither entries nor a snapshot",
    ),
    Metric::gauge("lectern_history_conflicts", "Members that were restored from an old copy, or hold another history"),
    Metric::gauge("lectern_membership_joint", "1 while old and new voters both count"),
    Metric::counter("lectern_membership_changes_total", "Configurations applied"),
    Metric::gauge("lectern_clock_offset_seconds", "This node's clock minus the median of the cluster's"),
    Metric::gauge("lectern_time_confirmed", "1 while the cluster's time is confirmed"),
    Metric::gauge("lectern_time_ahead_seconds", "The cluster's time minus this node's clock"),
    Metric::gauge("lectern_log_bytes", "Bytes of the log's table files"),
    Metric::gauge("lectern_state_bytes", "Bytes of the state's table and blob files"),
    Metric::gauge("lectern_disk_free_bytes", "Bytes free on the disk of the data directory"),
    Metric::gauge("lectern_disk_reserve_bytes", "Bytes on that disk that files must leave free"),
    Metric::gauge("lectern_snapshots_under_way", "Snapshots in transfer, by direction").labelled(),
    Metric::counter("lectern_snapshots_made_total", "Checkpoints made for peers"),
    Metric::counter("lectern_snapshots_installed_total", "Snapshots installed from peers"),
    Metric::counter("lectern_snapshot_bytes_total", "Bytes of snapshots transferred, by direction").labelled(),
    Metric::counter(
        "lectern_snapshot_bytes_saved_total",
        "Bytes of snapshots that were not transferred, because the receiver had them already, by direction",
    )
    .labelled(),
    Metric::gauge(
        "lectern_backup_finished_seconds",
        "When the newest confirmed backup of this node was made, Unix seconds",
    ),
    Metric::gauge("lectern_backup_damaged", "1 from a failed verification of this node's backup until it is repaired"),
    Metric::gauge("lectern_backup_step_failed", "1 if the last run of a step of the backup job failed, by step")
        .labelled(),
    Metric::counter("lectern_cache_hits_total", "Reads that found a block in RocksDB's cache, by block").labelled(),
    Metric::counter("lectern_cache_misses_total", "Reads that loaded a block from a file, by block").labelled(),
    Metric::gauge("lectern_purge_pending", "1 while this node has not finished purging deleted data from its files"),
    Metric::counter("lectern_damaged_reads_total", "Reads of this node's state that found damage"),
    Metric::gauge("lectern_disk_damaged", "1 from a check that found damage on this node's disk until one finds none"),
    Metric::counter("lectern_panics_total", "Calls that failed because of a bug in this node"),
    Metric::counter("lectern_scrub_bytes_total", "Bytes of this node's disk read to find damage"),
    Metric::gauge(
        "lectern_scrub_finished_seconds",
        "When the last check of the whole disk found no damage, Unix seconds",
    ),
    Metric::counter(
        "lectern_snapshots_resumed_total",
        "Snapshot transfers that were interrupted and resumed, by direction",
    )
    .labelled(),
    Metric::counter("lectern_rpc_requests_total", "Calls, by method and code").labelled(),
    Metric::histogram("lectern_rpc_duration_seconds", "Time to answer a call, by method").labelled(),
    Metric::counter("lectern_held_calls_total", "Writes that this node held during an election, and then passed on"),
    Metric::counter("lectern_shed_calls_total", "Reloads and autosaves that were put off because of overload"),
    Metric::counter("lectern_queued_sign_ins_total", "Times that a sign-in was told to wait for its turn"),
    Metric::counter("lectern_guesses_total", "Passwords and codes that were checked"),
    Metric::counter("lectern_http2_warnings_total", "Warnings about HTTP/2 connections"),
    Metric::gauge("lectern_autograder_queue_length", "Test runs that wait for a runner, up to 10,000"),
    Metric::gauge(
        "lectern_autograder_oldest_wait_seconds",
        "How long the oldest test run has waited for a runner, not counting reruns",
    ),
    Metric::counter("lectern_searches_total", "Searches answered by this node"),
    Metric::gauge("lectern_search_index_bytes", "Bytes of the search index on disk"),
    Metric::gauge("lectern_search_passages", "Passages in the search index"),
    Metric::gauge("lectern_search_full", "1 while the search index only takes titles, because it is full"),
    Metric::gauge("lectern_search_writer_bytes", "Bytes of memory that the search index may use for writing"),
    Metric::gauge("lectern_tls_certificate_expiry_seconds", "When a file's certificate expires, Unix seconds")
        .labelled(),
    Metric::counter("lectern_tls_reloads_total", "Times certificates were reloaded, by result").labelled(),
    Metric::counter("lectern_refused_connections_total", "Connections refused, by listener and reason").labelled(),
    Metric::counter(
        "lectern_closed_connections_total",
        "Connections closed, by listener and reason: idle for long, room for another, or answers that were not read",
    )
    .labelled(),
    Metric::gauge("lectern_connections", "Open connections, by listener").labelled(),
];

/// Installs the global metrics recorder. Call this once per process, inside the tokio runtime, before recording any
/// metric.
pub fn install() -> Result<Exporter, BuildError> {
    let exporter = Exporter::install(&[("_seconds", SECONDS), ("_entries", ENTRIES)])?;
    register(METRICS);
    metrics::gauge!("lectern_build_info", "version" => env!("CARGO_PKG_VERSION")).set(1.0);
    for direction in ["sent", "received"] {
        metrics::gauge!("lectern_snapshots_under_way", "direction" => direction).set(0.0);
        for counter in
            ["lectern_snapshot_bytes_total", "lectern_snapshot_bytes_saved_total", "lectern_snapshots_resumed_total"]
        {
            metrics::counter!(counter, "direction" => direction).increment(0);
        }
    }
    for result in ["ok", "failed"] {
        metrics::counter!("lectern_tls_reloads_total", "result" => result).increment(0);
    }
    Ok(exporter)
}

/// Serves the metrics at `/metrics`. A loopback listener uses plain HTTP. Any other listener uses TLS and requires a
/// client certificate from the cluster. Must be called inside the tokio runtime.
pub(crate) fn serve(exporter: Exporter, listener: TcpListener, tls: Option<&Tls>) -> io::Result<()> {
    let tls = if listener.local_addr()?.ip().is_loopback() { None } else { tls.cloned() };
    let capacity = ConnectionCapacity { total: COLLECTOR_CONNECTIONS, per_address: COLLECTOR_CONNECTIONS };
    exporter.serve(incoming(listener, Listener::Metrics, capacity, tls, tokio::runtime::Handle::current()));
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use lectern_base::metrics::OF_PROCESS;

    use super::*;

    /// Returns the names of the node metrics that `text` mentions.
    fn metric_names(text: &str) -> BTreeSet<&str> {
        let words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        let begins = |word: &str, starts: &[&str]| starts.iter().any(|start| word.starts_with(start));
        let is_node_metric = |word: &&str| {
            begins(word, &["lectern_", "process_"]) && !begins(word, &["lectern_tutor_", "lectern_runner_"])
        };
        words.filter(is_node_metric).map(|word| word.trim_end_matches("_bucket")).collect()
    }

    /// Alert rules and the dashboard may only use metrics that exist, and the manual must list every metric.
    #[test]
    fn alerts_dashboard_and_manual_match_metrics() {
        let known: BTreeSet<&str> = METRICS.iter().chain(&OF_PROCESS).map(|metric| metric.name).collect();
        for text in [
            include_str!("../../data/ops/examples/lectern-alerts.yml"),
            include_str!("../../data/ops/examples/lectern-dashboard.json"),
        ] {
            let unknown: Vec<_> = metric_names(text).into_iter().filter(|name| !known.contains(name)).collect();
            assert!(unknown.is_empty(), "nobody measures {unknown:?}");
        }
        let manual = include_str!("../../docs/reference/metrics.md");
        let listed = manual.lines().filter_map(|line| line.strip_prefix("| `")?.split('`').next());
        assert_eq!(listed.flat_map(metric_names).collect::<BTreeSet<_>>(), known);
    }
}
