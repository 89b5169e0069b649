//! Operator commands on a node: previewing their effect, running them, and checking whether they have completed.

use std::fmt;

use lectern_client::Client;
use lectern_frontend::features::cluster::Cluster;
use lectern_frontend::session::Error;
use lectern_proto::v1::{self, MemberStanding};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeCommand {
    /// Makes the node the leader.
    Transfer,
    /// Makes the node give up its leadership and its vote.
    Drain,
    /// Undoes a drain, so that the node may vote and lead again.
    Restore,
    /// Removes the node from the cluster permanently.
    Remove,
}

impl fmt::Display for NodeCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Transfer => "transfer-leader",
            Self::Drain => "drain",
            Self::Restore => "restore",
            Self::Remove => "remove",
        })
    }
}

impl NodeCommand {
    /// Returns the confirmation prompt, or `None` if the command is easy to undo and needs no confirmation.
    pub fn question(self, node: u64) -> Option<String> {
        match self {
            Self::Transfer => Some(format!("Make node {node} the leader?")),
            Self::Drain => Some(format!("Drain node {node}?")),
            Self::Restore => None,
            Self::Remove => Some(format!("Remove node {node} from the cluster for good?")),
        }
    }

    /// Returns the label of the confirmation button.
    pub fn verb(self) -> &'static str {
        match self {
            Self::Transfer => "hand over",
            Self::Drain => "drain",
            Self::Restore => "restore",
            Self::Remove => "remove",
        }
    }

    /// Asks the leader to describe what the command would do, without changing anything.
    pub async fn preview(self, client: &Client, node: u64) -> Result<String, Error> {
        self.call(client, node, true).await
    }

    /// Runs the command and returns the leader's description of the result.
    ///
    /// Call `preview` first. A command that passed its preview may still be refused because an earlier try already
    /// succeeded and its response was lost. A refusal therefore counts as success if the cluster's state shows that the
    /// command was applied.
    pub async fn execute(self, client: &Client, node: u64) -> Result<String, Error> {
        let result = self.call(client, node, false).await;
        match result {
            Err(error @ Error::Refused { .. }) => match Cluster::fetch(client).await {
                Ok(cluster) if self.is_accepted(node, &cluster) => Ok(format!("already done: {error}")),
                _ => Err(error),
            },
            other => other,
        }
    }

    async fn call(self, client: &Client, node_id: u64, only_ask: bool) -> Result<String, Error> {
        Ok(match self {
            Self::Transfer => client.call(v1::TransferLeaderRequest { node_id, only_ask }).await?.text,
            Self::Drain => client.call(v1::DrainNodeRequest { node_id, only_ask }).await?.text,
            Self::Restore => client.call(v1::RestoreNodeRequest { node_id, only_ask }).await?.text,
            Self::Remove => client.call(v1::RemoveNodeRequest { node_id, only_ask }).await?.text,
        })
    }

    /// Returns true if the leader has accepted the command. The change may still be in progress.
    fn is_accepted(self, node: u64, cluster: &Cluster) -> bool {
        let Some(membership) = cluster.membership.as_ref().filter(|membership| membership.seen_by_leader) else {
            return false;
        };
        let member = membership.members.iter().find(|member| member.node_id == node);
        match self {
            Self::Transfer => cluster.leader == Some(node),
            Self::Drain => member.is_some_and(|member| member.drained),
            Self::Restore => member.is_some_and(|member| !member.drained),
            Self::Remove => member.is_none_or(|member| member.standing() == MemberStanding::Leaving),
        }
    }

    /// Returns true if the leader reports that the command has completed.
    pub fn is_done(self, node: u64, cluster: &Cluster) -> bool {
        let settled = cluster.membership.as_ref().is_some_and(|membership| !membership.joint);
        settled
            && self.is_accepted(node, cluster)
            && match self {
                Self::Transfer | Self::Restore => true,
                Self::Drain => {
                    cluster.leader != Some(node) && cluster.member_status(node) == Some(MemberStanding::Learner)
                }
                Self::Remove => cluster.member(node).is_none(),
            }
    }

    /// Returns the reason why the command does not apply to the node right now, if any. This is only a local check; the
    /// leader makes the final decision.
    pub fn inapplicable_reason(self, node: u64, cluster: &Cluster) -> Option<String> {
        let member = cluster.member(node)?;
        let leads = cluster.leader == Some(node);
        let standing = member.standing();
        match self {
            Self::Transfer if leads => Some(format!("Node {node} is the leader already.")),
            Self::Transfer if standing != MemberStanding::Voter => {
                Some(format!("Node {node} is not a voter, and only a voter can lead."))
            }
            Self::Drain if member.drained => Some(format!("Node {node} is drained already.")),
            Self::Restore if !member.drained => Some(format!("Node {node} is not drained.")),
            Self::Drain | Self::Restore if standing == MemberStanding::Leaving => {
                Some(format!("Node {node} is leaving the cluster."))
            }
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{cluster_of, member};

    fn cluster(members: &[v1::Member]) -> Cluster {
        cluster_of(&[1, 2, 3], 1, members)
    }

    fn standing(node: u64, standing: MemberStanding, drained: bool) -> v1::Member {
        v1::Member { drained, ..member(node, standing) }
    }

    #[test]
    fn command_is_done_once_leader_confirms() {
        use MemberStanding::{Learner, Leaving, Voter};
        let with = |third: Option<v1::Member>| {
            cluster(&[member(1, Voter), member(2, Voter)].into_iter().chain(third).collect::<Vec<_>>())
        };
        let plain = with(Some(member(3, Voter)));
        assert!(
            ![NodeCommand::Transfer, NodeCommand::Drain, NodeCommand::Remove]
                .iter()
                .any(|command| command.is_done(3, &plain))
        );
        assert!(NodeCommand::Transfer.is_done(1, &plain) && NodeCommand::Restore.is_done(3, &plain));
        let draining = with(Some(standing(3, Voter, true)));
        assert!(!NodeCommand::Drain.is_done(3, &draining), "the node is still a voter");
        assert!(NodeCommand::Drain.is_accepted(3, &draining) && !NodeCommand::Restore.is_done(3, &draining));
        assert!(NodeCommand::Drain.is_done(3, &with(Some(standing(3, Learner, true)))));
        let leaving = with(Some(member(3, Leaving)));
        assert!(NodeCommand::Remove.is_accepted(3, &leaving) && !NodeCommand::Remove.is_done(3, &leaving));
        assert!(NodeCommand::Remove.is_done(3, &with(None)));
        let mut halfway = with(None);
        halfway.membership.as_mut().unwrap().joint = true;
        assert!(!NodeCommand::Remove.is_done(3, &halfway));
        let mut follower_view = with(None);
        follower_view.membership.as_mut().unwrap().seen_by_leader = false;
        assert!(!NodeCommand::Remove.is_done(3, &follower_view), "a follower's view cannot confirm a removal");
    }

    #[test]
    fn explains_inapplicable_commands_locally() {
        use MemberStanding::{Learner, Voter};
        let cluster = cluster(&[member(1, Voter), standing(2, Voter, true), member(3, Learner)]);
        let why = |command: NodeCommand, node| command.inapplicable_reason(node, &cluster).unwrap_or_default();
        assert_eq!(why(NodeCommand::Transfer, 1), "Node 1 is the leader already.");
        assert!(why(NodeCommand::Transfer, 3).contains("not a voter"));
        assert_eq!(why(NodeCommand::Drain, 2), "Node 2 is drained already.");
        assert_eq!(why(NodeCommand::Restore, 1), "Node 1 is not drained.");
        assert_eq!(why(NodeCommand::Remove, 3), "");
    }
}
