//! Generates a run's sequence of faults from its seed.
//!
//! A fault's target is given by role, such as "the leader" or "the third running node". The seed can't control which
//! node leads at a given moment, so a seed reproduces the plan but not the exact run.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use crate::chaos::dice::Dice;

/// The family of the faults that overlap with no other.
const EXCLUSIVE_FAMILY: u8 = 6;

/// A kind of fault. Every fault is healed again, and the recovery is part of the test.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// Kills the leader with SIGKILL, and later restarts it.
    KillLeader,
    /// Kills a random node with SIGKILL, and later restarts it.
    KillOne,
    /// Kills a majority of the nodes at once with SIGKILL, and later restarts them.
    KillMajority,
    /// Kills all nodes with SIGKILL, and later restarts them.
    KillAll,
    /// Crashes a node at a failpoint while it carries out the effects of a Raft step, and later restarts it.
    Failpoint,
    /// Pauses the leader with SIGSTOP, and later resumes it with SIGCONT.
    PauseLeader,
    /// Pauses a random node with SIGSTOP, and later resumes it with SIGCONT.
    PauseOne,
    /// Partitions the leader from all other nodes.
    IsolateLeader,
    /// Partitions a random minority of the nodes from the rest.
    Split,
    /// Blocks either the outgoing or the incoming traffic of the leader or a random node.
    OneWay,
    /// Drops a percentage of the packets between nodes.
    Loss,
    /// Delays the messages between nodes.
    Delay,
    /// Drops only the large packets on the leader's link, as a wrong MTU does.
    LargePackets,
    /// Drops only the large packets that are sent to the leader.
    LargePacketsToLeader,
    /// Drops a percentage of the packets for long enough that several probes meet the loss.
    SteadyLoss,
    /// Makes the syncs of the leader's log hang.
    DiskHang,
    /// Fills a node's disk.
    DiskFull,
    /// Fills all disks until less than the reserve is free.
    DisksBelowReserve,
    /// Shifts the clock of one node or all nodes, and later resets it.
    ClockJump,
    /// Restarts the nodes one at a time, stopping each with SIGTERM.
    RollingRestart,
    /// Replaces the nodes one at a time. Each old node is removed after its replacement has joined.
    RollingReplacement,
    /// Starts some nodes on older copies of their disks. They must stop, and later get their own disks back.
    OlderDisks,
}

impl Kind {
    /// Every kind of fault.
    pub const ALL: [Self; 22] = [
        Self::KillLeader,
        Self::KillOne,
        Self::KillMajority,
        Self::KillAll,
        Self::Failpoint,
        Self::PauseLeader,
        Self::PauseOne,
        Self::IsolateLeader,
        Self::Split,
        Self::OneWay,
        Self::Loss,
        Self::Delay,
        Self::LargePackets,
        Self::LargePacketsToLeader,
        Self::SteadyLoss,
        Self::DiskHang,
        Self::DiskFull,
        Self::DisksBelowReserve,
        Self::ClockJump,
        Self::RollingRestart,
        Self::RollingReplacement,
        Self::OlderDisks,
    ];

    /// Returns the name used in reports and for `--faults`.
    pub fn name(self) -> &'static str {
        match self {
            Self::KillLeader => "kill_leader",
            Self::KillOne => "kill_any",
            Self::KillMajority => "kill_majority",
            Self::KillAll => "kill_all",
            Self::Failpoint => "failpoint",
            Self::PauseLeader => "pause_leader",
            Self::PauseOne => "pause_any",
            Self::IsolateLeader => "isolate_leader",
            Self::Split => "partition",
            Self::OneWay => "partition_one_way",
            Self::Loss => "packet_loss",
            Self::Delay => "delay",
            Self::LargePackets => "large_packets",
            Self::LargePacketsToLeader => "large_packets_to_leader",
            Self::SteadyLoss => "steady_loss",
            Self::DiskHang => "disk_hang",
            Self::DiskFull => "disk_full",
            Self::DisksBelowReserve => "disks_below_reserve",
            Self::ClockJump => "clock_jump",
            Self::RollingRestart => "rolling_restart",
            Self::RollingReplacement => "rolling_replacement",
            Self::OlderDisks => "older_disks",
        }
    }

    /// Returns the fault's family. Faults from different families may overlap, because they are injected and healed
    /// independently.
    fn family(self) -> u8 {
        match self {
            Self::KillLeader
            | Self::KillOne
            | Self::KillMajority
            | Self::KillAll
            | Self::Failpoint
            | Self::RollingRestart => 0,
            Self::PauseLeader | Self::PauseOne | Self::DiskFull => 1,
            Self::IsolateLeader | Self::Split | Self::OneWay => 2,
            Self::Loss => 3,
            Self::Delay => 4,
            Self::ClockJump => 5,
            Self::RollingReplacement
            | Self::OlderDisks
            | Self::LargePackets
            | Self::LargePacketsToLeader
            | Self::SteadyLoss
            | Self::DiskHang
            | Self::DisksBelowReserve => EXCLUSIVE_FAMILY,
        }
    }

    /// Returns true if this fault must not overlap with any other. Replacement renumbers the nodes, so an overlapping
    /// fault would be healed on the wrong node. Older disks are only noticed while another node can be reached. The
    /// faults that check progress need the other nodes to be healthy.
    fn is_exclusive(self) -> bool {
        self.family() == EXCLUSIVE_FAMILY
    }

    fn can_overlap(self, other: Self) -> bool {
        self.family() != other.family() && !self.is_exclusive() && !other.is_exclusive()
    }
}

impl FromStr for Kind {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        Self::ALL.into_iter().find(|kind| kind.name() == name).ok_or_else(|| {
            let names: Vec<&str> = Self::ALL.iter().map(|kind| kind.name()).collect();
            format!("no fault is called `{name}`; there are {}", names.join(", "))
        })
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// A planned fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// The kind of fault to inject.
    pub kind: Kind,
    /// The seed for the choices made at injection time, such as the target node.
    pub seed: u64,
}

/// A quiet period, followed by one or two simultaneous faults.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Episode {
    /// How long to wait before injecting the faults.
    pub quiet: Duration,
    /// The faults to inject.
    pub faults: Vec<Fault>,
    /// How long the faults stay active.
    pub hold: Duration,
}

/// An endless iterator over the episodes generated from a seed.
#[derive(Clone, Debug)]
pub struct Plan {
    dice: Dice,
    kinds: Vec<Kind>,
    deck: Vec<Kind>,
    /// Whether some faults last long enough that a node needs a snapshot to catch up.
    has_long_faults: bool,
}

impl Plan {
    /// Creates the plan for a run of the given length. The plan only uses the faults in `kinds`, or all faults if
    /// `kinds` is empty.
    #[must_use]
    pub fn new(seed: u64, length: Duration, kinds: &[Kind]) -> Self {
        let kinds = if kinds.is_empty() { Kind::ALL.to_vec() } else { kinds.to_vec() };
        Self { dice: Dice::new(seed, 0), kinds, deck: Vec::new(), has_long_faults: length >= Duration::from_mins(5) }
    }

    /// Draws the next fault kind from a shuffled deck, so that every kind occurs once before any kind is repeated.
    fn draw(&mut self) -> Kind {
        if self.deck.is_empty() {
            self.deck.clone_from(&self.kinds);
            self.dice.shuffle(&mut self.deck);
        }
        self.deck.pop().unwrap_or(Kind::KillLeader)
    }
}

impl Iterator for Plan {
    type Item = Episode;

    fn next(&mut self) -> Option<Episode> {
        let quiet = self.dice.millis(500, 2_500);
        let mut kinds = vec![self.draw()];
        if self.dice.chance(25)
            && let Some(index) = self.deck.iter().rposition(|kind| kind.can_overlap(kinds[0]))
        {
            kinds.push(self.deck.remove(index));
        }
        let faults = kinds.into_iter().map(|kind| Fault { kind, seed: self.dice.roll() }).collect();
        let hold = if self.has_long_faults && self.dice.chance(10) {
            self.dice.millis(10_000, 25_000)
        } else {
            self.dice.millis(1_000, 5_000)
        };
        Some(Episode { quiet, faults, hold })
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const HOUR: Duration = Duration::from_hours(1);

    #[test]
    fn seed_determines_plan() {
        let first: Vec<Episode> = Plan::new(7, HOUR, &[]).take(50).collect();
        assert_eq!(first, Plan::new(7, HOUR, &[]).take(50).collect::<Vec<_>>());
        assert_ne!(first, Plan::new(8, HOUR, &[]).take(50).collect::<Vec<_>>());
    }

    #[test]
    fn every_kind_occurs_before_any_is_repeated() {
        let drawn: Vec<Kind> =
            Plan::new(3, HOUR, &[]).take(40).flat_map(|episode| episode.faults).map(|fault| fault.kind).collect();
        for deck in drawn.as_chunks::<{ Kind::ALL.len() }>().0 {
            assert_eq!(deck.iter().collect::<BTreeSet<_>>().len(), Kind::ALL.len(), "{deck:?}");
        }
    }

    /// Also checks that only long runs have long faults.
    #[test]
    fn overlapping_faults_are_compatible() {
        let episodes: Vec<Episode> = Plan::new(11, HOUR, &[]).take(500).collect();
        let pairs: Vec<&Episode> = episodes.iter().filter(|episode| episode.faults.len() == 2).collect();
        assert!(pairs.len() > 50, "{}", pairs.len());
        assert!(pairs.iter().all(|pair| pair.faults[0].kind.can_overlap(pair.faults[1].kind)));
        assert!(pairs.iter().all(|pair| pair.faults.iter().all(|fault| !fault.kind.is_exclusive())));
        assert!(episodes.iter().any(|episode| episode.hold >= Duration::from_secs(10)));
        assert!(
            Plan::new(11, Duration::from_mins(1), &[]).take(500).all(|episode| episode.hold <= Duration::from_secs(5))
        );
    }

    #[test]
    fn kind_names_are_unique_and_can_be_parsed() {
        assert_eq!(Kind::ALL.iter().map(|kind| kind.name()).collect::<BTreeSet<_>>().len(), Kind::ALL.len());
        assert!(Kind::ALL.iter().all(|kind| kind.name().parse() == Ok(*kind)));
        assert!("earthquake".parse::<Kind>().unwrap_err().contains("kill_leader"));
    }
}
