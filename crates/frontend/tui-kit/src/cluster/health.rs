//! Turns a node's status response into a summary of the cluster's health that students and staff can understand.

use lectern_client::{StatusSample, is_replicating};
use lectern_proto::v1::{MemberStanding, NodeRole, NodeStatus};
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use crate::render_context::{Glyphs, RenderContext};
use crate::text;

/// A follower counts as catching up if it lacks more log entries than this.
const MAX_LAG: u64 = 1_000;
/// The title line has a dot for each server, unless there are more servers than this.
const MAX_DOTS: usize = 9;

/// What a server is doing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    Leader,
    Follower,
    CatchingUp,
    /// A learner, which copies the data but doesn't vote.
    Spare,
    /// The server is up, but there is no leader.
    Waiting,
    Down,
    /// No server answers, so this program's own network may be at fault.
    Unknown,
}

impl Role {
    pub(crate) fn label(self) -> &'static str {
        match self {
            Self::Leader => "leader",
            Self::Follower => "follower",
            Self::CatchingUp => "catching up",
            Self::Spare => "spare",
            Self::Waiting => "waiting",
            Self::Down => "down",
            Self::Unknown => "no answer",
        }
    }
}

/// A member of the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Server {
    pub(crate) number: u64,
    pub(crate) role: Role,
    pub(crate) votes: bool,
}

impl Server {
    pub(crate) fn is_up(&self) -> bool {
        !matches!(self.role, Role::Down | Role::Unknown)
    }

    /// Returns a filled dot if the server is up, and an empty one otherwise.
    pub(crate) fn dot(&self, ctx: &RenderContext) -> Span<'static> {
        let (up, down) = if ctx.glyphs == Glyphs::ASCII { ("*", "o") } else { ("●", "○") };
        match self.role {
            Role::Down | Role::Unknown => Span::styled(down, ctx.theme.bad),
            Role::Waiting | Role::CatchingUp => Span::styled(up, ctx.theme.warn),
            Role::Leader | Role::Follower | Role::Spare => Span::styled(up, ctx.theme.good),
        }
    }
}

/// The state of all servers at one moment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Health {
    pub(crate) servers: Vec<Server>,
}

impl Health {
    pub(crate) fn of(sample: &StatusSample) -> Self {
        Self { servers: sample.status.nodes.iter().map(|node| server(node, sample)).collect() }
    }

    /// Returns a copy in which every server's role is unknown. Used when no server answers.
    pub(crate) fn offline(&self) -> Self {
        Self { servers: self.servers.iter().map(|server| Server { role: Role::Unknown, ..*server }).collect() }
    }

    pub(crate) fn is_offline(&self) -> bool {
        self.up() == 0
    }

    pub(crate) fn has_leader(&self) -> bool {
        self.servers.iter().any(|server| server.role == Role::Leader)
    }

    /// Returns true if all servers are up, and one of them leads.
    pub(crate) fn is_whole(&self) -> bool {
        self.has_leader() && self.up() == self.servers.len()
    }

    fn up(&self) -> usize {
        self.servers.iter().filter(|server| server.is_up()).count()
    }

    pub(crate) fn voters(&self) -> usize {
        self.servers.iter().filter(|server| server.votes).count()
    }

    /// Returns how many voters must store a change before it is committed.
    pub(crate) fn majority(&self) -> usize {
        self.voters() / 2 + 1
    }

    /// Returns how many more voters can fail, or `None` if the majority is lost. A voter that is catching up can't
    /// store new changes yet, so it can't make up for a failure.
    fn failure_tolerance(&self) -> Option<usize> {
        let voters = || self.servers.iter().filter(|server| server.votes && server.is_up());
        let catching_up = voters().filter(|server| server.role == Role::CatchingUp).count();
        Some(voters().count().checked_sub(self.majority())?.saturating_sub(catching_up))
    }

    pub(crate) fn style(&self, ctx: &RenderContext) -> Style {
        match self.failure_tolerance() {
            None => ctx.theme.bad,
            Some(_) if self.is_whole() => ctx.theme.good,
            Some(_) => ctx.theme.warn,
        }
    }

    /// Says how many servers are up, and what that means for the user.
    pub(crate) fn summary(&self) -> String {
        let (up, all) = (self.up(), self.servers.len());
        let count = match up {
            0 => return "No server is responding. Check your network connection.".into(),
            1 if all == 1 => "The only server is up.".into(),
            1 => format!("1 of {all} servers is up."),
            2 if all == 2 => "Both servers are up.".into(),
            _ if up == all => format!("All {all} servers are up."),
            _ => format!("{up} of {all} servers are up."),
        };
        let more = if up == all { "" } else { " more" };
        match self.failure_tolerance() {
            None => format!("{count} Nothing can be saved until more are back."),
            Some(_) if !self.has_leader() => format!("{count} Changes wait until a leader is elected."),
            Some(0) => format!("{count} One{more} failure stops submissions."),
            Some(1) => format!("{count} Submissions continue if one{more} fails."),
            Some(spare) => format!("{count} Submissions continue if {spare}{more} fail."),
        }
    }

    /// Returns the indicator for the title line in its long and its short form, such as `●●○ 2 of 3 servers` and `●●○`.
    pub(crate) fn indicators(&self, ctx: &RenderContext) -> [Line<'static>; 2] {
        let (up, all) = (self.up(), self.servers.len());
        let label = match self.failure_tolerance() {
            _ if up == 0 => "offline".into(),
            None => format!("only {up} of {all} servers"),
            Some(_) if !self.has_leader() => "electing a leader".into(),
            Some(_) if up == all => format!("{} up", text::count(all as u64, "server")),
            Some(_) => format!("{up} of {all} servers"),
        };
        let style = if self.is_whole() { ctx.theme.dim } else { self.style(ctx) };
        if ctx.plain || !(1..=MAX_DOTS).contains(&all) {
            let short = if up == 0 { label.clone() } else { format!("{up}/{all} up") };
            return [Span::styled(label, style).into(), Span::styled(short, style).into()];
        }
        let dots: Line<'static> = self.servers.iter().map(|server| server.dot(ctx)).collect();
        let mut long = dots.clone();
        long.push_span(Span::styled(format!(" {label}"), style));
        [long, dots]
    }
}

fn server(node: &NodeStatus, sample: &StatusSample) -> Server {
    let status = &sample.status;
    let mut members = status.membership.iter().flat_map(|membership| &membership.members);
    let member = members.find(|member| member.node_id == node.node_id);
    let votes = node.role() != NodeRole::Learner
        && member.is_none_or(|member| matches!(member.standing(), MemberStanding::Voter | MemberStanding::Leaving));
    let is_silent = !member.is_none_or(is_replicating);
    // Only the leader knows how far each follower's log has been replicated. It reports 0 for a follower that hasn't
    // replied yet.
    let from_leader = status.self_.as_ref().filter(|own| own.node_id == status.leader_id);
    let is_behind = node.match_index > 0
        && from_leader.is_some_and(|own| own.commit_index.saturating_sub(node.match_index) > MAX_LAG);
    let role = match sample.leader() {
        _ if !node.reachable || is_silent => Role::Down,
        None => Role::Waiting,
        Some(leader) if leader == node.node_id => Role::Leader,
        Some(_) if is_behind => Role::CatchingUp,
        Some(_) if votes => Role::Follower,
        Some(_) => Role::Spare,
    };
    Server { number: node.node_id, role, votes }
}
