//! The `drain`, `restore`, `remove` and `transfer-leader` subcommands. Each subcommand gets a preview from the leader,
//! asks the user to confirm, makes the change, and optionally waits for the change to complete.

use std::time::{Duration, Instant};

use lectern_client::cluster::Condition;
use lectern_client::{Call, Code, Reason};
use lectern_frontend::features::cluster::Cluster;
use lectern_frontend::session::{Error, Result, Session, input, output};
use lectern_frontend::text;
use lectern_proto::v1::MemberStanding;
use serde_json::json;

use crate::cli::{MemberRole, NodeCommandArgs, WaitArg};
use crate::node_command::NodeCommand;

/// The polling interval while waiting for a command to complete.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Previews, confirms and runs a command, then waits for it to complete if `--wait` was given.
pub async fn run(command: NodeCommand, order: &NodeCommandArgs, wait: &WaitArg, session: &Session) -> Result<()> {
    let NodeCommandArgs { node, yes } = *order;
    let consequence = explain_no_leader(command.preview(session.client(), node).await, session).await?;
    if let Some(question) = command.question(node).filter(|_| !yes) {
        confirm(&format!("{question}\n{}", sentence(&text::clean(&consequence))))?;
    }
    let message = explain_no_leader(command.execute(session.client(), node).await, session).await?;
    let waited = wait.wait.is_some();
    if let Some(timeout) = wait.wait {
        wait_until(node, timeout, session, |cluster| command.is_done(node, cluster)).await?;
    }
    // The drain has succeeded, even if the status can't be read now.
    if command == NodeCommand::Drain
        && let Ok(cluster) = Cluster::fetch(session.client()).await
        && is_needed_for_quorum(node, &cluster)
    {
        output::note(&format!("warning: switching node {node} off now would stop submissions"));
    }

    let done = waited || matches!(command, NodeCommand::Transfer | NodeCommand::Restore);
    let value = json!({"order": command.to_string(), "node": node, "text": message, "done": done});
    session.show(value, || match (command, waited) {
        (NodeCommand::Drain, true) => format!("Node {node} is drained: it neither leads nor votes."),
        (NodeCommand::Remove, true) => {
            format!("Node {node} removed. Its number won't be reused.")
        }
        _ => sentence(&text::clean(&message)),
    })
}

fn is_needed_for_quorum(node: u64, cluster: &Cluster) -> bool {
    let health = cluster.health();
    cluster.voters().contains(&node) && health.is_up(node) && health.failure_tolerance == 0
}

/// Transfers leadership to the given node, or by default to the eligible voter with the longest log.
pub async fn transfer(node: Option<u64>, yes: bool, session: &Session) -> Result<()> {
    let node = match node {
        Some(node) => node,
        None => successor(&Cluster::fetch(session.client()).await?)?,
    };
    run(NodeCommand::Transfer, &NodeCommandArgs { node, yes }, &WaitArg::default(), session).await
}

fn successor(cluster: &Cluster) -> Result<u64> {
    let may_lead = |number: &u64| {
        let member = cluster.member(*number);
        cluster.leader != Some(*number)
            && member.is_some_and(|member| member.standing() == MemberStanding::Voter && !member.drained)
    };
    let eligible = cluster.nodes.iter().filter(|(number, node)| node.reachable && may_lead(number));
    let furthest = eligible.max_by_key(|(_, node)| node.status.last_index);
    furthest.map(|(number, _)| *number).ok_or_else(|| {
        let message = "no other voter can take over: none answers, or they are drained";
        Error::refused(Code::FailedPrecondition, Reason::NoSuccessor, message)
    })
}

/// Sends a request that needs a leader. If there is none, the error says why.
pub async fn call_leader<Q: Call>(request: Q, session: &Session) -> Result<Q::Response> {
    explain_no_leader(session.client().call(request).await, session).await
}

/// Replaces a "no leader" or "no quorum" error with one that names the unreachable voters. Other results are returned
/// unchanged.
pub async fn explain_no_leader<T>(outcome: Result<T>, session: &Session) -> Result<T> {
    match outcome {
        Err(error) if matches!(Reason::named(error.reason()), Some(Reason::NoQuorum | Reason::NoLeader)) => {
            Err(match Cluster::fetch(session.client()).await {
                Ok(cluster) if cluster.leader.is_none() => no_leader_error(&cluster),
                _ => error,
            })
        }
        other => other,
    }
}

/// Builds an error that tells the operator why there is no leader and how to fix it.
pub fn no_leader_error(cluster: &Cluster) -> Error {
    let (voters, up) = cluster.voter_counts();
    let condition = cluster.health().condition;
    if up * 2 > voters || condition == Condition::Upgrading {
        let message = match condition {
            Condition::Upgrading => "no leader: the cluster is paused for an upgrade",
            Condition::Partitioned => "no majority: the nodes can't reach each other",
            Condition::Stalled => "no leader: the nodes can't save changes",
            _ => return Error::unavailable(Reason::NoLeader, "no majority of the nodes reports one leader"),
        };
        return Error::unavailable(Reason::NoLeader, message).with_advice("run `lectern-monitor doctor`");
    }
    let silent =
        cluster.voters().into_iter().filter(|number| !cluster.nodes.get(number).is_some_and(|it| it.reachable));
    let silent: Vec<String> = silent.map(|number| number.to_string()).collect();
    let (who, them) = match silent.as_slice() {
        [one] => (format!("node {one} is silent"), "it"),
        many => (format!("nodes {} are silent", many.join(", ")), "them"),
    };
    let answers = if up == 1 { "answers" } else { "answer" };
    Error::unavailable(Reason::NoQuorum, format!("no majority: {up} of {voters} voters {answers}; {who}")).with_advice(format!(
        "start {them} again: nothing that was acknowledged is lost; if they are gone for good, `lectern-server recover \
         --help` explains how to continue with one node"
    ))
}

/// Asks the user to confirm. Returns an error if they decline.
pub fn confirm(question: &str) -> Result<()> {
    if input::confirm(question)? {
        return Ok(());
    }
    Err(Error::refused(Code::Cancelled, Reason::Declined, "nothing was changed"))
}

/// Waits until a node has joined the cluster in the role given by `standing`, which is either learner or voter.
pub async fn await_member(node: u64, standing: MemberRole, timeout: Duration, session: &Session) -> Result<()> {
    let joined = |cluster: &Cluster| has_joined(node, standing, cluster);
    wait_until(node, timeout, session, joined).await?;
    let word = if standing == MemberRole::Voter { "votes" } else { "is a member of the cluster" };
    session.show(json!({"node": node, "done": true}), || format!("Node {node} {word}."))
}

/// Returns true if the leader reports that the node has the role given by `standing`. A node that isn't responding
/// can't vote, so it doesn't count as a voter.
fn has_joined(node: u64, standing: MemberRole, cluster: &Cluster) -> bool {
    let from_leader = cluster.leader.is_some() && cluster.membership.as_ref().is_some_and(|it| it.seen_by_leader);
    let Some(member) = cluster.member(node).filter(|_| from_leader) else { return false };
    match (member.standing(), standing) {
        (MemberStanding::Voter, MemberRole::Voter) => member.silent_ms.is_none(),
        (MemberStanding::Voter | MemberStanding::Learner, MemberRole::Learner) => true,
        _ => false,
    }
}

/// Polls the cluster until `condition` holds or the timeout expires. While waiting, prints the node's next membership
/// change if a user is watching the terminal.
async fn wait_until(
    node: u64,
    timeout: Duration,
    session: &Session,
    condition: impl Fn(&Cluster) -> bool,
) -> Result<()> {
    let started = Instant::now();
    let mut last_printed = String::new();
    loop {
        let cluster = match Cluster::fetch(session.client()).await {
            Ok(cluster) => cluster,
            // Keep waiting through transient errors, such as during an election.
            Err(error) if error.is_transient() => Cluster::default(),
            Err(error) => return Err(error),
        };
        if condition(&cluster) {
            return Ok(());
        }
        let next = cluster.member(node).map_or_default(|member| text::clean(&member.next));
        if started.elapsed() >= timeout {
            return Err(timeout_error(node, timeout, &cluster));
        }
        // Ignore digits when comparing this message with the last one, so that a countdown is printed once instead of
        // every second.
        let without_digits = next.replace(|c: char| c.is_ascii_digit(), "");
        if output::stderr_is_terminal() && !next.is_empty() && without_digits != last_printed {
            output::note(&format!("node {node} {next}"));
            last_printed = without_digits;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Builds the error for a wait that timed out. The error explains the delay and says whether the membership change will
/// still happen.
fn timeout_error(node: u64, timeout: Duration, cluster: &Cluster) -> Error {
    let waited = format!("it was not done after {}", text::span(timeout.as_secs()));
    let not_yet = |why: String| Error::unavailable(Reason::NotYet, format!("{waited}{why}"));
    match cluster.member(node) {
        _ if cluster.nodes.is_empty() => not_yet(": no node answers".into()),
        _ if cluster.leader.is_none() => {
            let why = no_leader_error(cluster);
            not_yet(format!(": {why}")).with_advice(why.advice())
        }
        None => not_yet(format!(": node {node} is not a member of the cluster, and is not joining it"))
            .with_advice("`lectern-monitor members` lists the members; a new node gets the next number"),
        Some(member) if member.next.is_empty() => not_yet(String::new()),
        Some(member) => not_yet(format!(": node {node} {}", text::clean(&member.next))),
    }
}

/// Formats a message from a node as a sentence, with a capital letter and a full stop.
pub fn sentence(message: &str) -> String {
    let mut letters = message.trim_end_matches('.').chars();
    letters.next().map_or_else(String::new, |first| format!("{}{}.", first.to_uppercase(), letters.as_str()))
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::Member;

    use super::*;
    use crate::testing::{cluster_of, member};

    /// Returns the view merged from the responses of `nodes`, in a cluster of three voters and one learner.
    fn seen_by(nodes: &[u64], leader: u64, silent: Option<u64>) -> Cluster {
        use MemberStanding::{Learner, Voter};
        let mut members: Vec<_> = (1..=3).map(|node| member(node, Voter)).collect();
        members.push(member(4, Learner));
        for member in &mut members {
            member.silent_ms = silent.filter(|node| *node == member.node_id).map(|_| 9_000);
        }
        cluster_of(nodes, leader, &members)
    }

    #[test]
    fn error_for_lost_quorum_includes_unreachable_voters() {
        let lost = no_leader_error(&seen_by(&[1], 0, None));
        assert_eq!(lost.to_string(), "no majority: 1 of 3 voters answers; nodes 2, 3 are silent");
        assert_eq!((lost.reason(), lost.exit_code()), ("NO_QUORUM", 4));
        assert!(lost.advice().contains("lectern-server recover"), "{}", lost.advice());
        let electing = no_leader_error(&seen_by(&[1, 2], 0, None));
        assert_eq!(electing.reason(), "NO_LEADER");
        assert!(electing.advice().contains("electing a leader"), "{}", electing.advice());
    }

    #[test]
    fn last_voters_of_a_majority_are_needed() {
        let one_down = seen_by(&[1, 2], 1, Some(3));
        assert_eq!([2, 3, 4].map(|node| is_needed_for_quorum(node, &one_down)), [true, false, false]);
        assert!(!is_needed_for_quorum(2, &seen_by(&[1, 2, 3], 1, None)));
    }

    #[test]
    fn joining_requires_leader_confirmation() {
        let led = seen_by(&[1, 2], 1, Some(3));
        assert!(has_joined(2, MemberRole::Voter, &led) && has_joined(4, MemberRole::Learner, &led));
        assert!(!has_joined(4, MemberRole::Voter, &led) && !has_joined(9, MemberRole::Learner, &led));
        assert!(!has_joined(3, MemberRole::Voter, &led), "the node is unresponsive");
        assert!(!has_joined(2, MemberRole::Voter, &seen_by(&[1], 0, None)), "only a leader can confirm a join");
    }

    /// The error must not promise that a change will happen automatically unless that is true.
    #[test]
    fn timeout_error_explains_cause() {
        let timeout = Duration::from_secs(2);
        let unknown_node = timeout_error(9, timeout, &seen_by(&[1, 2], 1, None));
        assert!(unknown_node.to_string().contains("node 9 is not a member of the cluster"), "{unknown_node}");
        assert!(!unknown_node.advice().contains("automatically"), "{}", unknown_node.advice());
        let lost = timeout_error(2, timeout, &seen_by(&[1], 0, None));
        assert!(lost.to_string().contains("nodes 2, 3 are silent"), "{lost}");
        let soon = timeout_error(4, timeout, &seen_by(&[1, 2], 1, None));
        assert!(soon.reason() == "NOT_YET" && soon.advice().contains("automatically"), "{}", soon.advice());
    }

    #[test]
    fn next_leader_must_be_reachable_voter_that_is_not_drained() {
        use MemberStanding::{Learner, Voter};
        let drained = Member { drained: true, ..member(2, Voter) };
        let members = vec![member(1, Voter), drained, member(3, Voter), member(4, Learner)];
        let view_from = |nodes: &[u64]| cluster_of(nodes, 1, &members);
        assert_eq!(successor(&view_from(&[1, 2, 3, 4])).unwrap(), 3);
        assert_eq!(successor(&view_from(&[1, 2, 4])).unwrap_err().reason(), "NO_SUCCESSOR");
    }
}
