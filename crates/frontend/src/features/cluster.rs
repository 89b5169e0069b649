//! The cluster's status as JSON.

use lectern_client::cluster::Health;
pub use lectern_client::cluster::{Cluster, Member};
use lectern_proto::v1::{self, ClusterTime, MemberStanding};
use serde_json::{Value, json};

/// Returns the cluster's status as JSON.
pub fn json(cluster: &Cluster) -> Value {
    let health = cluster.health();
    let nodes: Vec<Value> =
        cluster.nodes.iter().map(|(number, node)| node_json(cluster, &health, *number, node)).collect();
    let feature_level = Some(cluster.feature_level).filter(|level| *level > 0);
    let mut value =
        json!({"leader": cluster.leader, "term": cluster.term, "feature_level": feature_level, "nodes": nodes});
    value["health"] = health_json(&health);
    if !cluster.operator.is_empty() {
        value["operator"] = cluster.operator.clone().into();
    }
    if let Some(ClusterTime { unconfirmed, ahead_ms }) = cluster.time {
        value["time"] = json!({"confirmed": !unconfirmed, "ahead_ms": ahead_ms});
    }
    if !cluster.outside.is_empty() {
        let outside = cluster.outside.iter().map(|(number, address)| json!({"node": number, "address": address}));
        value["outside"] = outside.collect();
    }
    value
}

fn health_json(health: &Health) -> Value {
    let broken: Vec<_> = health.links.iter().filter(|link| link.is_broken).map(|link| link.ends).collect();
    json!({
        "condition": health.condition.name(), "can_submit": health.can_submit(),
        "failure_tolerance": health.failure_tolerance, "broken_links": broken,
        "may_be_cut_off": health.may_be_cut_off,
    })
}

fn node_json(cluster: &Cluster, health: &Health, number: u64, node: &Member) -> Value {
    let mut value = status_json(node, number);
    value["state"] = health.state(number).map(|state| state.label().replace(' ', "_")).into();
    if let Some(member) = cluster.member(number) {
        value["standing"] = member_status_label(member.standing()).into();
        value["drained"] = member.drained.into();
    }
    value
}

/// Returns the label for a membership status, such as `voter`, `learner`, `joining` or `leaving`.
pub fn member_status_label(standing: MemberStanding) -> &'static str {
    match standing {
        MemberStanding::Voter => "voter",
        MemberStanding::Learner => "learner",
        MemberStanding::Joining => "joining",
        MemberStanding::Leaving => "leaving",
        MemberStanding::Unspecified => "unknown",
    }
}

/// Returns the node's status as JSON. For an unreachable node, unknown values are `null` instead of zero.
fn status_json(member: &Member, number: u64) -> Value {
    let status = &member.status;
    let mut value = json!({
        "node": number, "id": status.node_id, "address": status.client_address, "role": member.role(),
        "commit": status.commit_index, "applied": status.applied_index, "reachable": member.reachable,
        "first_index": status.first_index, "last_index": status.last_index, "version": status.version,
        "uptime_seconds": status.uptime_seconds, "disk_free_bytes": status.disk_free_bytes,
        "disk_total_bytes": status.disk_total_bytes, "disk_reserve_bytes": status.disk_reserve_bytes,
        "resident_bytes": status.resident_bytes,
        "clock_offset_seconds": status.clock_offset_seconds, "notice": status.notice,
        "writes_applied_total": status.writes_applied_total, "elections_total": status.elections_total,
        "commit_latency_p50_us": status.commit_latency_p50_us, "commit_latency_p99_us": status.commit_latency_p99_us,
        "log_sync_p50_us": status.log_sync_p50_us, "log_sync_p99_us": status.log_sync_p99_us,
        "log_bytes": status.log_bytes, "state_bytes": status.state_bytes,
        "load": status.load.map(|load| json!({
            "cpu_percent": load.cpu_percent, "calls_per_second": load.calls_per_second,
            "errors_per_second": load.errors_per_second, "errors_total": load.errors_total, "clients": load.clients,
        })),
        "scrub": status.scrub.as_ref().map(scrub_json),
        "purge": status.purge.as_ref().map(purge_json),
        "snapshots": status.snapshots.iter().map(snapshot_json).collect::<Vec<_>>(),
    });
    if let (false, Some(fields)) = (member.reachable, value.as_object_mut()) {
        let known = ["node", "id", "address", "role", "reachable", "notice"];
        fields.iter_mut().filter(|(name, _)| !known.contains(&name.as_str())).for_each(|(_, it)| *it = Value::Null);
    }
    value
}

fn purge_json(purge: &v1::PurgeStatus) -> Value {
    let step = Some(&purge.step).filter(|step| !step.is_empty());
    json!({"purged_index": purge.purged_index, "finished_at": crate::features::json::time(purge.finished_at_ms), "step": step})
}

fn scrub_json(scrub: &v1::ScrubStatus) -> Value {
    json!({
        "finished_at": crate::features::json::time(scrub.finished_at_ms), "running": scrub.running,
        "bytes_done": scrub.bytes_done, "bytes_total": scrub.bytes_total,
    })
}

fn snapshot_json(transfer: &v1::SnapshotTransfer) -> Value {
    json!({
        "node": transfer.node_id, "direction": if transfer.sending { "sent" } else { "received" },
        "bytes_done": transfer.bytes_done, "bytes_total": transfer.bytes_total, "bytes_saved": transfer.bytes_saved,
        "bytes_per_second": transfer.bytes_per_second, "started_at": crate::features::json::time(Some(transfer.started_at_ms)),
        "resumed": transfer.resumed,
    })
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{GetStatusResponse, NodeRole, NodeStatus};

    use super::*;

    fn view(node: u64, leader: u64, term: u64) -> GetStatusResponse {
        let nodes: Vec<NodeStatus> = (1..=3).map(|node_id| NodeStatus { node_id, ..NodeStatus::default() }).collect();
        let own = NodeStatus { node_id: node, role: NodeRole::Follower.into(), ..NodeStatus::default() };
        GetStatusResponse { self_: Some(own), leader_id: leader, term, nodes, ..GetStatusResponse::default() }
    }

    #[test]
    fn json_includes_scrub_and_snapshot_progress() {
        let mut busy = view(1, 1, 5);
        let own = busy.self_.as_mut().unwrap();
        own.scrub = Some(v1::ScrubStatus { finished_at_ms: Some(0), running: true, bytes_done: 3, bytes_total: 9 });
        let transfer = v1::SnapshotTransfer { node_id: 3, sending: true, bytes_done: 7, ..Default::default() };
        own.snapshots = vec![transfer];
        let node = &json(&Cluster::from_views(&[busy]))["nodes"][0];
        assert_eq!(node["scrub"]["finished_at"], "1970-01-01T00:00:00Z");
        assert_eq!(node["scrub"]["bytes_done"], 3);
        let snapshot = &node["snapshots"][0];
        assert_eq!(snapshot["node"], 3);
        assert_eq!(snapshot["direction"], "sent");
        assert_eq!(snapshot["bytes_done"], 7);
        let silent = json(&Cluster::from_views(&[view(1, 1, 5)]));
        assert_eq!((&silent["nodes"][1]["scrub"], &silent["nodes"][1]["snapshots"]), (&Value::Null, &Value::Null));
    }

    #[test]
    fn silent_node_is_shown_as_unreachable() {
        let cluster = Cluster::from_views(&[view(1, 1, 5), view(2, 1, 6)]);
        assert_eq!(cluster.term, 6);
        assert_eq!(cluster.nodes[&3].role(), "unreachable");
        assert_eq!(json(&cluster)["nodes"][2]["reachable"], false);
        for unknown in ["commit", "applied", "disk_free_bytes", "clock_offset_seconds", "version"] {
            assert_eq!(json(&cluster)["nodes"][2][unknown], Value::Null, "{unknown}");
        }
        assert_eq!(json(&cluster)["nodes"][0]["commit"], 0, "a reachable node's commit index is reported");
        assert_eq!(json(&cluster)["nodes"][2]["state"], "down");

        let health = json!({
            "condition": "offline", "can_submit": false, "failure_tolerance": 0, "broken_links": [],
            "may_be_cut_off": false,
        });
        let expected = json!({"leader": null, "term": 0, "feature_level": null, "nodes": [], "health": health});
        assert_eq!(json(&Cluster::default()), expected);
    }

    #[test]
    fn json_includes_standing_and_former_members() {
        let learner = v1::Member { node_id: 1, standing: MemberStanding::Learner.into(), ..Default::default() };
        let membership = Some(v1::Membership { members: vec![learner], ..Default::default() });
        let value = json(&Cluster::from_views(&[GetStatusResponse { membership, ..view(2, 0, 5) }]));

        assert_eq!(value["nodes"][0]["standing"], "learner");
        assert_eq!(value["outside"][0]["node"], 2);
    }
}
