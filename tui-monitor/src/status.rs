//! Dispatches the subcommands, and implements `status` and `watch`.

use std::time::{Duration, Instant};

use lectern_client::cluster::{Condition, Health, NodeHealth, NodeState};
use lectern_frontend::features::cluster::{Cluster, Member, json};
use lectern_frontend::session::{Result, Session, output};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep, spare};
use lectern_tui_kit::guide;

use crate::cli::{Cli, Command, MembersCommand, WaitArg};
use crate::connection::describe_silence;
use crate::local_node::LocalNode;
use crate::model::role_label;
use crate::node_command::NodeCommand;
use crate::{add, address, admin_code, doctor, history, members, orders, purge, screens, time, tokens, wait_healthy};

const POLL_INTERVAL: Duration = Duration::from_millis(50);

pub async fn run(command: Command, session: Session, local_node: LocalNode) -> Result<()> {
    match command {
        Command::Status { wait_healthy: Some(timeout), .. } => {
            let cluster = wait_healthy::wait(timeout, &session).await?;
            session.show(json(&cluster), || describe(&cluster))
        }
        Command::Status { wait_leader, wait_healthy: None } => status(wait_leader, &session).await,
        Command::Doctor => doctor::run(&session, local_node).await,
        Command::Address => address::run(&session).await,
        Command::Add(args) => add::run(args, &session).await,
        Command::Watch { every } => watch(every, &session).await,
        Command::History => history::run(&session).await,
        Command::Members { command: None } => members::list(&session).await,
        Command::Members { command: Some(MembersCommand::History) } => members::history(&session).await,
        Command::Members { command: Some(MembersCommand::Await { node, standing, within }) } => {
            orders::await_member(node, standing, within, &session).await
        }
        Command::Members { command: Some(MembersCommand::Token(command)) } => tokens::run(command, &session).await,
        Command::Drain { order, wait } => orders::run(NodeCommand::Drain, &order, &wait, &session).await,
        Command::Restore { order } => orders::run(NodeCommand::Restore, &order, &WaitArg::default(), &session).await,
        Command::Remove { order, wait } => orders::run(NodeCommand::Remove, &order, &wait, &session).await,
        Command::TransferLeader { node, yes } => orders::transfer(node, yes, &session).await,
        Command::CorrectTime { false_since, yes } => time::correct(false_since, yes, &session).await,
        Command::Purge { within } => purge::run(within, &session).await,
        Command::AdminCode { username, new } => admin_code::issue(username, new, &session).await,
        Command::Guide(command) => guide::run::<Cli>(&command, screens::SCOPES),
    }
}

async fn status(wait_leader: Option<Duration>, session: &Session) -> Result<()> {
    let started = Instant::now();
    let cluster = loop {
        let result = Cluster::fetch(session.client()).await;
        let has_leader = result.as_ref().is_ok_and(|cluster| cluster.leader.is_some());
        match wait_leader {
            Some(timeout) if !has_leader && started.elapsed() < timeout => tokio::time::sleep(POLL_INTERVAL).await,
            _ => break result?,
        }
    };
    if wait_leader.is_some() && cluster.leader.is_none() {
        return Err(orders::no_leader_error(&cluster));
    }
    session.show(json(&cluster), || describe(&cluster))
}

async fn watch(every: Duration, session: &Session) -> Result<()> {
    let mut last = None;
    let mut ticks = tokio::time::interval(every);
    ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Skip);
    loop {
        ticks.tick().await;
        let cluster = match Cluster::fetch(session.client()).await {
            Ok(cluster) => cluster,
            // An outage is exactly what the operator is watching for, so report it and keep polling.
            Err(error) if error.is_transient() => Cluster::default(),
            Err(error) => return Err(error),
        };
        let line = summary(&cluster);
        if last.as_ref() != Some(&line) {
            output::show(session.is_json(), json(&cluster), || {
                format!("{}  {line}", text::time_to_the_second(text::now_ms()))
            });
            last = Some(line);
        }
    }
}

fn describe(cluster: &Cluster) -> String {
    let health = cluster.health();
    let head = headline(cluster, &health);
    let rows = health.nodes.iter().map(|&NodeHealth { number, state, .. }| {
        let member = &cluster.nodes[&number];
        let status = &member.status;
        vec![
            number.to_string(),
            status.client_address.clone(),
            role_label(member, state).to_owned(),
            value_or_dash(member, || status.commit_index.to_string()),
            value_or_dash(member, || status.applied_index.to_string()),
            value_or_dash(member, || text::size(status.resident_bytes)),
            value_or_dash(member, || format!("{} free", text::size(status.disk_free_bytes))),
        ]
    });
    let columns =
        [keep("node"), cut("address"), keep("role"), keep("commit"), keep("applied"), spare("memory"), spare("disk")];
    let table = text::table(&columns, rows, "No node is known yet.");
    let with_notice = cluster.nodes.iter().filter(|(_, member)| !member.status.notice.is_empty());
    let lines = with_notice.map(|(number, member)| format!("\nNode {number}: {}", text::clean(&member.status.notice)));
    let outside =
        cluster.outside.iter().map(|(number, address)| format!("\n{}", screens::non_member_warning(*number, address)));
    let level = match cluster.feature_level {
        0 => String::new(),
        level => format!("\nFeature level {level}."),
    };
    let time = cluster.time.map_or_default(|time| time::status_line(&time));
    let operator = match cluster.operator.as_str() {
        "" => String::new(),
        name => format!("\nYou are signed in as operator {}.", text::clean(name)),
    };
    format!("{head}\n\n{table}\n{level}{time}{}{}{operator}", lines.collect::<String>(), outside.collect::<String>())
}

/// Says who leads, whether students can submit, and what is wrong.
fn headline(cluster: &Cluster, health: &Health) -> String {
    let mut lines = Vec::new();
    if let (Some(leader), true) = (health.leader, health.commits()) {
        lines.push(format!("Node {leader} leads in term {}.", cluster.term));
    }
    lines.push(health.summary("node"));

    for NodeHealth { number, state, .. } in &health.nodes {
        match state {
            NodeState::Down => {
                lines.push(format!("Node {number} {}.", describe_silence(cluster.connect_failure(*number))));
            }
            NodeState::Behind => lines.push(format!("Node {number} is {}.", state.label())),
            NodeState::NoAnswer => lines.push(format!("Node {number} answers its peers, but not this machine.")),
            _ => {}
        }
    }
    lines.extend(health.upgrade_sentences());
    lines.extend(health.broken_links_sentence());
    if !health.is_whole() {
        lines.push("`lectern-monitor doctor` says what to do.".into());
    }
    lines.join("\n")
}

/// Returns a value that the node reported about itself, or a dash if the node is unreachable.
fn value_or_dash(member: &Member, value: impl FnOnce() -> String) -> String {
    if member.reachable { value() } else { "–".into() }
}

/// Returns the summary line that `watch` prints whenever the line changes. The line shows the term and the roles, but
/// leaves out the log indexes because they change constantly.
fn summary(cluster: &Cluster) -> String {
    if cluster.nodes.is_empty() {
        return "no node answers".into();
    }
    let health = cluster.health();
    let nodes: Vec<String> = health.nodes.iter().map(|node| role_and_lag(*node, cluster)).collect();
    let outage = match health.condition {
        Condition::Working => "",
        Condition::DisksFull => "; the disks are full",
        Condition::PacketsLost => "; large packets don't reach the leader",
        Condition::Upgrading => "; paused for an upgrade",
        _ if health.may_be_cut_off => "; this machine may be cut off",
        _ => "; nobody can submit",
    };
    let links = health.broken_links_sentence().map_or_default(|sentence| format!(". {sentence}"));
    format!("term {}: {}{outage}{links}", cluster.term, nodes.join(", "))
}

fn role_and_lag(node: NodeHealth, cluster: &Cluster) -> String {
    let member = &cluster.nodes[&node.number];
    let behind = cluster.commit_index().saturating_sub(member.status.applied_index);
    let lag = if node.state == NodeState::Behind { format!(" ({behind} behind)") } else { String::new() };
    format!("{} {}{lag}", node.number, role_label(member, node.state))
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{GetStatusResponse, NodeRole, NodeStatus};

    use super::*;

    #[test]
    fn lost_majority_is_shown_in_status() {
        let own = NodeStatus { node_id: 1, role: NodeRole::Follower.into(), applied_index: 7, ..NodeStatus::default() };
        let nodes = (1..=3).map(|node_id| NodeStatus { node_id, ..NodeStatus::default() }).collect();
        let view = GetStatusResponse { self_: Some(own), term: 5, nodes, ..GetStatusResponse::default() };
        let report = describe(&Cluster::from_views(&[view]));
        assert!(report.starts_with("No majority: 1 of 3 nodes is up, and 2 are needed."), "{report}");
        let dead = report.lines().find(|line| line.starts_with("2 ")).unwrap();
        assert!(!dead.contains('0') && dead.contains('–'), "{dead}");
    }

    /// The feature level shows whether an upgrade has converted the data.
    #[test]
    fn status_shows_feature_level() {
        let view = GetStatusResponse { feature_level: 7, ..GetStatusResponse::default() };
        let cluster = Cluster::from_views(&[view, GetStatusResponse::default()]);
        assert!(describe(&cluster).contains("\nFeature level 7."), "{}", describe(&cluster));
        assert_eq!(json(&cluster)["feature_level"], 7);
        assert!(json(&Cluster::default())["feature_level"].is_null(), "no node reported a feature level");
    }

    #[test]
    fn status_warns_about_non_member() {
        let mut cluster = Cluster::default();
        cluster.outside.insert(2, "127.0.0.2:7600".into());
        assert!(describe(&cluster).ends_with(
            "Node 2 (127.0.0.2:7600) is up but is not a member: it was removed, or left out of a recovery."
        ));
    }
}
