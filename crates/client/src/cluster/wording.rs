//! The words for the cluster's health, so that all programs tell the same story.

use lectern_proto::v1::UpgradeStage;

use super::{Condition, Health, NodeState};

impl Condition {
    /// Returns the name in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Working => "working",
            Self::DisksFull => "disks_full",
            Self::PacketsLost => "packets_lost",
            Self::Electing => "electing",
            Self::Blocked => "blocked",
            Self::Stalled => "stalled",
            Self::Upgrading => "upgrading",
            Self::NoMajority => "no_majority",
            Self::Partitioned => "partitioned",
            Self::Offline => "offline",
        }
    }
}

impl NodeState {
    /// Returns the state's name. JSON has it with underscores, so it must not change.
    pub fn label(self) -> &'static str {
        match self {
            Self::Leader => "leader",
            Self::Follower => "follower",
            Self::Spare => "spare",
            Self::Behind => "catching up",
            Self::Waiting => "waiting",
            Self::Connecting => "connecting",
            Self::Upgrading => "upgrading",
            Self::OldRelease => "old release",
            Self::Stalled => "stalled",
            Self::CutOff => "cut off",
            Self::NoAnswer => "no answer",
            Self::Down => "down",
        }
    }
}

impl Health {
    /// Says how the cluster is, and whether students can submit. `noun` is "node" for operators, and otherwise "server".
    pub fn summary(&self, noun: &str) -> String {
        match (self.problem(noun), self.condition) {
            (Some(problem), _) if self.may_be_cut_off => {
                format!("{problem}. This machine may be cut off from the others.")
            }
            (Some(problem), Condition::DisksFull) => format!("{problem}. Nobody can submit files."),
            (Some(problem), Condition::PacketsLost) => format!("{problem}. Submissions may fail."),
            (Some(problem), _) => format!("{problem}. Nobody can submit."),
            (None, Condition::Offline) => format!("No {noun} is responding. Check your network connection."),
            (None, Condition::Electing) => format!("{} Submissions wait until a leader is elected.", self.count(noun)),
            (None, _) => format!("{} {}", self.count(noun), self.outlook()),
        }
    }

    /// Says why files don't get in, without a full stop. An election is no problem, and nothing is known about a
    /// cluster that doesn't answer.
    pub fn problem(&self, noun: &str) -> Option<String> {
        if self.may_be_cut_off {
            let answering =
                self.nodes.iter().filter(|node| !matches!(node.state, NodeState::Down | NodeState::NoAnswer));
            return Some(format!(
                "No majority answers here: only {} of {} {noun}s",
                answering.count(),
                self.nodes.len()
            ));
        }

        Some(match self.condition {
            Condition::Offline | Condition::Working | Condition::Electing => return None,
            Condition::DisksFull if self.nodes.len() == 1 => format!("The {noun}'s disk is full"),
            Condition::DisksFull => format!("The {noun}s' disks are full"),
            Condition::PacketsLost => "Large packets don't reach the leader".into(),
            Condition::Blocked => format!("No leader: no {noun} is ready to lead"),
            Condition::Stalled => format!("Stalled: {} can't save changes", self.stalled(noun)),
            Condition::Upgrading => format!("Paused for an upgrade: {}", self.pause_reason(noun)),
            Condition::NoMajority => format!("No majority: {}", self.shortage(noun)),
            Condition::Partitioned => format!("No majority: the {noun}s can't reach each other"),
        })
    }

    /// Names the broken links, if there are any.
    pub fn broken_links_sentence(&self) -> Option<String> {
        let broken = self.links.iter().filter(|link| link.is_broken);
        let pairs: Vec<String> = broken.map(|link| format!("{} and {}", link.ends[0], link.ends[1])).collect();
        (!pairs.is_empty()).then(|| format!("No working link between {}.", pairs.join(", or ")))
    }

    /// Tells an operator which nodes an upgrade holds back, unless [`Self::problem`] already says what it waits for.
    pub fn upgrade_sentences(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        if self.condition == Condition::Upgrading {
            return sentences;
        }

        let upgrading = self.nodes_in(NodeState::Upgrading);
        if self.serves_old_format() && !upgrading.is_empty() {
            let next_step = match self.failure_tolerance {
                0 => "Upgrading the next voter begins the pause.".into(),
                more => format!("{more} more can be upgraded before the pause."),
            };
            sentences.push(format!("{} upgraded and waiting. {next_step}", subject("Node", &upgrading)));
        } else if !upgrading.is_empty() {
            sentences.push(format!("{} {}.", subject("Node", &upgrading), self.upgrading_activity()));
        }

        let old = self.nodes_in(NodeState::OldRelease);
        if !old.is_empty() {
            sentences.push(format!("{} still on the old release, and can't take part.", subject("Node", &old)));
        }
        sentences
    }

    fn upgrading_activity(&self) -> &'static str {
        if self.upgrade.nodes_at(UpgradeStage::AwaitingMajority).is_empty() {
            "copying the converted data"
        } else {
            "upgraded, and looking for a leader with the new release"
        }
    }

    fn pause_reason(&self, noun: &str) -> String {
        let converting = self.upgrade.nodes_at(UpgradeStage::Converting);
        if !converting.is_empty() {
            return format!("{} converting the data", subject(noun, &converting));
        }
        let copying = self.upgrade.nodes_at(UpgradeStage::Copying);
        if !copying.is_empty() {
            return format!("{} copying the converted data", subject(noun, &copying));
        }
        if !self.upgrade.nodes_at(UpgradeStage::AwaitingCopies).is_empty() {
            return "a majority must confirm the converted data".into();
        }

        let upgraded = self.upgraded_voters();
        if upgraded >= self.majority() {
            return format!("the upgraded {noun}s are electing a leader");
        }
        format!(
            "{} with the new release, and {}",
            share_up(upgraded, self.voters(), self.voter_noun(noun)),
            self.need()
        )
    }

    fn count(&self, noun: &str) -> String {
        match (self.up(), self.nodes.len()) {
            (1, 1) => format!("The only {noun} is up."),
            (2, 2) => format!("Both {noun}s are up."),
            (up, all) if up == all => format!("All {all} {noun}s are up."),
            (up, all) => format!("{}.", share_up(up, all, noun)),
        }
    }

    fn outlook(&self) -> String {
        if self.up() < self.majority() {
            return "The others don't answer here, but students can submit.".into();
        }

        let more = if self.up() == self.nodes.len() { "" } else { " more" };
        match self.failure_tolerance {
            0 => format!("One{more} failure stops submissions."),
            1 => format!("Submissions continue if one{more} fails."),
            spare => format!("Submissions continue if {spare}{more} fail."),
        }
    }

    fn stalled(&self, noun: &str) -> String {
        let stalled: Vec<_> = self.nodes.iter().filter(|node| node.state == NodeState::Stalled).collect();
        match stalled[..] {
            [only] => format!("{noun} {}", only.number),
            _ => format!("the {noun}s"),
        }
    }

    fn shortage(&self, noun: &str) -> String {
        let is_missing = |state| matches!(state, NodeState::Down | NodeState::OldRelease);
        let up = self.nodes.iter().filter(|node| node.votes && !is_missing(node.state)).count();
        format!("{}, and {}", share_up(up, self.voters(), self.voter_noun(noun)), self.need())
    }

    fn voter_noun<'a>(&self, noun: &'a str) -> &'a str {
        if self.voters() == self.nodes.len() { noun } else { "voter" }
    }

    fn need(&self) -> String {
        let verb = if self.majority() == 1 { "is" } else { "are" };
        format!("{} {verb} needed", self.majority())
    }
}

/// Begins a sentence about some nodes, such as `node 2 is` or `nodes 1, 2 and 3 are`.
fn subject(noun: &str, numbers: &[u64]) -> String {
    let numbers: Vec<String> = numbers.iter().map(u64::to_string).collect();
    match numbers.split_last() {
        Some((last, others)) if !others.is_empty() => format!("{noun}s {} and {last} are", others.join(", ")),
        _ => format!("{noun} {} is", numbers.concat()),
    }
}

fn share_up(up: usize, all: usize, noun: &str) -> String {
    format!("{up} of {all} {noun}s {} up", if up == 1 { "is" } else { "are" })
}
