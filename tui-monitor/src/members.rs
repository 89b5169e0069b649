//! The `members` subcommand, which shows the cluster's members, their health, the next planned change and past changes.

use lectern_client::Reason;
use lectern_frontend::features::cluster::{Cluster, Member, member_status_label};
use lectern_frontend::features::json as shared;
use lectern_frontend::session::{Error, Result, Session};
use lectern_frontend::text;
use lectern_frontend::text::format::rfc3339;
use lectern_frontend::text::table::{cut, keep, spare};
use lectern_proto::v1::{self, Membership};
use serde_json::{Value, json};

use crate::model::role_label;
use crate::orders::{call_leader, sentence};

pub async fn list(session: &Session) -> Result<()> {
    let cluster = Cluster::fetch(session.client()).await?;
    let Some(membership) = &cluster.membership else {
        return Err(Error::unavailable(Reason::NotKnown, "no node knows the members of the cluster yet"));
    };
    session.show(json(&cluster, membership), || describe(&cluster, membership))
}

/// Returns a one-word summary of a member's health. The summary is only meaningful if the member list came from the
/// leader.
pub fn health(member: &v1::Member, is_leader: bool) -> &'static str {
    match (member.silent_ms, member.healthy_ms) {
        _ if is_leader => "healthy",
        (Some(_), _) if member.degraded => "degraded",
        (Some(_), _) => "silent",
        (None, Some(_)) => "healthy",
        (None, None) => "behind",
    }
}

/// Returns a member's status for display, such as `voter, drained`.
pub fn membership_label(member: &v1::Member) -> String {
    let word = member_status_label(member.standing());
    if member.drained { format!("{word}, drained") } else { word.into() }
}

fn node_of(cluster: &Cluster, member: &v1::Member) -> Member {
    cluster.nodes.get(&member.node_id).cloned().unwrap_or_else(|| Member {
        status: v1::NodeStatus { node_id: member.node_id, ..v1::NodeStatus::default() },
        reachable: false,
    })
}

/// Returns `None` for an empty string, which means that no node reported the value.
fn non_empty(value: &str) -> Option<&str> {
    Some(value).filter(|value| !value.is_empty())
}

fn json(cluster: &Cluster, membership: &Membership) -> Value {
    let by_leader = membership.seen_by_leader;
    let members = membership.members.iter().map(|member| {
        let node = node_of(cluster, member);
        json!({
            "node": member.node_id, "standing": member_status_label(member.standing()), "drained": member.drained,
            "role": node.role(), "reachable": node.reachable,
            "address": non_empty(&node.status.client_address), "peer_address": non_empty(&node.status.peer_address),
            "version": non_empty(&node.status.version),
            "health": by_leader.then(|| health(member, cluster.leader == Some(member.node_id))),
            "silent_ms": member.silent_ms, "degraded": by_leader.then_some(member.degraded),
            "healthy_ms": member.healthy_ms, "next": non_empty(&member.next),
        })
    });
    let next = membership.next_change.as_ref().map(|next| json!({"in_ms": next.in_ms, "text": next.text}));
    json!({
        "leader": cluster.leader, "term": cluster.term, "joint": membership.joint, "seen_by_leader": by_leader,
        "target_voters": membership.target_voters, "changes_total": membership.changes_total, "epoch": membership.epoch,
        "next_change": next, "members": members.collect::<Vec<_>>(),
    })
}

fn describe(cluster: &Cluster, membership: &Membership) -> String {
    let voters = text::count(cluster.voters().len(), "voter", "voters");
    let leader_text = match cluster.leader {
        Some(leader) => format!("Node {leader} leads in term {}", cluster.term),
        None => format!("No leader in term {}", cluster.term),
    };
    let mut head = vec![format!("{leader_text}; {voters} of up to {}.", membership.target_voters)];
    if membership.joint {
        head.push("Old and new voters both count until the membership change is complete.".into());
    }
    match &membership.next_change {
        Some(next) => head.push(format!("Next: {}", sentence(&text::clean(&next.text)))),
        None if membership.seen_by_leader => {}
        None => head.push(match cluster.leader {
            Some(leader) => format!("Node {leader} does not know the next change yet. Ask again in a moment."),
            None => "No leader answers, so the next change is not known.".into(),
        }),
    }
    let states = cluster.health();
    let rows = membership.members.iter().map(|member| {
        let (node, leader_text) = (node_of(cluster, member), cluster.leader == Some(member.node_id));
        let or_dash = |value: &str| non_empty(value).map_or_else(|| "–".to_owned(), ToOwned::to_owned);
        vec![
            member.node_id.to_string(),
            membership_label(member),
            states.state(member.node_id).map_or(node.role(), |state| role_label(&node, state)).to_owned(),
            or_dash(&node.status.client_address),
            or_dash(&node.status.version),
            or_dash(&node.status.peer_address),
            if membership.seen_by_leader { health(member, leader_text).into() } else { "–".into() },
        ]
    });
    let columns = [
        keep("node"),
        keep("standing"),
        keep("role"),
        keep("address"),
        spare("version"),
        spare("peer address"),
        keep("health"),
    ];
    let table = text::table(&columns, rows, "The cluster has no members.");
    let next = membership.members.iter().filter(|member| !member.next.is_empty());
    let next = next.map(|member| format!("\nNode {} {}", member.node_id, text::clean(&member.next)));
    format!("{}\n\n{table}\n{}", head.join("\n"), next.collect::<String>())
}

/// Prints the history of membership changes, with the operator who requested each one.
pub async fn history(session: &Session) -> Result<()> {
    let events = call_leader(v1::ListMembershipEventsRequest {}, session).await?.events;
    let value = events.iter().map(|event| {
        let (at, operator) = (rfc3339(event.at_ms), non_empty(&event.operator));
        json!({"at": at, "index": event.index, "operator": operator, "text": event.text})
    });
    session.show(shared::list("events", value.collect()), || {
        let rows = events.iter().map(|event| {
            let who = non_empty(&event.operator).unwrap_or("–");
            vec![text::time_to_the_second(event.at_ms), text::clean(who), text::clean(&event.text)]
        });
        text::table(&[keep("time"), keep("operator"), cut("event")], rows, "No changes yet.")
    })
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{MemberStanding, NextChange};

    use super::*;
    use crate::testing::{cluster_of, member};

    fn sample_cluster() -> Cluster {
        use MemberStanding::{Learner, Voter};
        let silent = v1::Member {
            silent_ms: Some(72_000),
            degraded: true,
            healthy_ms: None,
            next: "offline 1:12; replaced after 5:00 if a spare is healthy".into(),
            ..member(3, Voter)
        };
        let learner = v1::Member { drained: true, healthy_ms: None, ..member(4, Learner) };
        cluster_of(&[1, 2], 1, &[member(1, Voter), member(2, Voter), silent, learner])
    }

    #[test]
    fn shows_member_health_and_next_change() {
        let mut cluster = sample_cluster();
        let membership = cluster.membership.as_mut().unwrap();
        membership.joint = true;
        membership.next_change = Some(NextChange { in_ms: 6_000, text: "node 4 becomes a voter, in 6 s".into() });
        let membership = membership.clone();
        let output = describe(&cluster, &membership);
        for part in [
            "Node 1 leads in term 7; 3 voters of up to 5.",
            "Old and new voters both count",
            "Next: Node 4 becomes a voter, in 6 s.",
            "learner, drained",
            "degraded",
            "behind",
            "Node 3 offline 1:12; replaced after 5:00 if a spare is healthy",
        ] {
            assert!(output.contains(part), "`{part}` is missing:\n{output}");
        }
        let value = json(&cluster, &membership);
        assert_eq!(value["members"][2]["silent_ms"], 72_000);
        assert_eq!(
            (&value["members"][0]["health"], &value["members"][3]["drained"]),
            (&json!("healthy"), &json!(true))
        );
        assert_eq!(value["next_change"]["in_ms"], 6_000);
    }

    #[test]
    fn omits_health_if_leader_has_not_reported_it() {
        let mut cluster = sample_cluster();
        cluster.leader = None;
        let membership = cluster.membership.as_mut().unwrap();
        membership.seen_by_leader = false;
        let membership = membership.clone();
        assert_eq!(json(&cluster, &membership)["members"][0]["health"], Value::Null);
        assert!(describe(&cluster, &membership).contains("No leader answers, so the next change is not known."));
        // A new leader is known, but it has not reported on the members yet.
        cluster.leader = Some(1);
        let output = describe(&cluster, &membership);
        assert!(
            output.contains("Node 1 leads") && output.contains("Node 1 does not know the next change yet"),
            "{output}"
        );
        assert!(!output.contains("No leader"), "{output}");
    }
}
