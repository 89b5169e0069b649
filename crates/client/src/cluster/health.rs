//! The cluster's health, which every dashboard, `status` and `doctor` read.

use super::Upgrade;

/// Whether a student's file gets into the cluster, or why it doesn't.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Condition {
    /// A leader replicates to a majority, and files get in.
    Working,
    /// Writes commit, but too few disks have room for files.
    DisksFull,
    /// Writes commit, but large packets don't reach the leader.
    PacketsLost,
    /// There is no leader, but a majority can elect one.
    Electing,
    /// A majority is connected, but each voter gives a reason why it can't lead.
    Blocked,
    /// A majority is connected, but writes don't complete.
    Stalled,
    /// An upgrade to a new data format has paused the cluster.
    Upgrading,
    /// Too few voters run.
    NoMajority,
    /// Enough voters run, but none reaches a majority.
    Partitioned,
    /// No node answers, so this machine's network may be at fault.
    #[default]
    Offline,
}

/// What a node is doing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeState {
    /// It leads.
    Leader,
    /// It votes and replicates.
    Follower,
    /// It replicates without voting.
    Spare,
    /// It replicates, but lacks many entries.
    Behind,
    /// It is in order, but there is no leader.
    Waiting,
    /// It has just started or come back, and doesn't replicate yet.
    Connecting,
    /// It runs a release with a new data format, and serves only its status until it has the converted data.
    Upgrading,
    /// It runs a release with an old data format, as only a minority of the voters does.
    OldRelease,
    /// It is connected, but completes no write.
    Stalled,
    /// It answers, but has lost the leader or a majority of the voters.
    CutOff,
    /// It doesn't answer this machine, but nothing shows that it has failed.
    NoAnswer,
    /// Neither this machine nor its peers hear from it.
    Down,
}

impl NodeState {
    /// Returns true if the node is known to do its part.
    pub fn is_up(self) -> bool {
        matches!(self, Self::Leader | Self::Follower | Self::Spare | Self::Behind | Self::Waiting)
    }

    /// Returns true if the node is in order, but an upgrade keeps it from doing its part.
    pub fn is_held_by_upgrade(self) -> bool {
        matches!(self, Self::Upgrading | Self::OldRelease)
    }

    /// Returns true if the node answers, but the cluster can't use it.
    pub fn is_impaired(self) -> bool {
        matches!(self, Self::Stalled | Self::CutOff)
    }
}

/// A member and its state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeHealth {
    /// The node's id.
    pub number: u64,
    /// What it is doing.
    pub state: NodeState,
    /// Whether it counts towards a majority.
    pub votes: bool,
}

/// The connection between two running nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PeerLink {
    /// The nodes' ids, the lower one first.
    pub ends: [u64; 2],
    /// True if either direction fails, even if only for full-size packets.
    pub is_broken: bool,
}

/// The state of the cluster at one moment. It holds no address or error text, so students may see all of it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Health {
    /// Whether files get in.
    pub condition: Condition,
    /// The leader, if it is connected to a majority.
    pub leader: Option<u64>,
    /// The members, ordered by id.
    pub nodes: Vec<NodeHealth>,
    /// The links between the nodes that answered, the broken ones first.
    pub links: Vec<PeerLink>,
    /// How many more voters can fail before the majority is lost.
    pub failure_tolerance: usize,
    /// True if a majority is silent here, but may be working elsewhere. Only set for operators.
    pub may_be_cut_off: bool,
    /// The progress of an upgrade to a new data format.
    pub upgrade: Upgrade,
}

impl Health {
    /// Returns true if students can submit.
    pub fn can_submit(&self) -> bool {
        self.condition == Condition::Working
    }

    /// Returns true if small writes commit, even if files don't get in.
    pub fn commits(&self) -> bool {
        matches!(self.condition, Condition::Working | Condition::DisksFull | Condition::PacketsLost)
    }

    /// Returns true if students can submit, and all nodes and links are up.
    pub fn is_whole(&self) -> bool {
        self.can_submit() && self.up() == self.nodes.len() && !self.has_broken_link()
    }

    /// Returns true if no node answers.
    pub fn is_offline(&self) -> bool {
        self.condition == Condition::Offline
    }

    /// Returns true if two running nodes can't reach each other.
    pub fn has_broken_link(&self) -> bool {
        self.links.iter().any(|link| link.is_broken)
    }

    /// Returns a member's state.
    pub fn state(&self, number: u64) -> Option<NodeState> {
        self.nodes.iter().find(|node| node.number == number).map(|node| node.state)
    }

    /// Returns true if the node is a member, and is up.
    pub fn is_up(&self, number: u64) -> bool {
        self.state(number).is_some_and(NodeState::is_up)
    }

    /// Counts the members that are up.
    pub fn up(&self) -> usize {
        self.nodes.iter().filter(|node| node.state.is_up()).count()
    }

    /// Counts the voters.
    pub fn voters(&self) -> usize {
        self.nodes.iter().filter(|node| node.votes).count()
    }

    /// Returns how many voters must store a change before it is committed.
    pub fn majority(&self) -> usize {
        self.voters() / 2 + 1
    }

    /// Returns the members that are in this state.
    pub fn nodes_in(&self, state: NodeState) -> Vec<u64> {
        self.nodes.iter().filter(|node| node.state == state).map(|node| node.number).collect()
    }

    /// Counts the voters that run the new release, but don't serve yet.
    pub fn upgraded_voters(&self) -> usize {
        self.nodes.iter().filter(|node| node.votes && node.state == NodeState::Upgrading).count()
    }

    /// Returns true if an upgrade has begun, but the nodes with the old format are still the majority.
    pub fn serves_old_format(&self) -> bool {
        !self.upgrade.old_nodes.is_empty() && self.nodes_in(NodeState::OldRelease).is_empty()
    }

    /// Returns the health of the same members once none of them answers.
    #[must_use]
    pub fn offline(&self) -> Self {
        let nodes = self.nodes.iter().map(|node| NodeHealth { state: NodeState::NoAnswer, ..*node }).collect();
        Self { nodes, ..Self::default() }
    }
}
