//! A timeline of a node's state: when it led, followed, or was in trouble.

use lectern_client::cluster::NodeState;
use ratatui::text::{Line, Span};

use super::series::Series;
use crate::render_context::RenderContext;

/// Marks a node that is the leader. This must be the highest of the role values: a `Series` keeps only the maximum of
/// each time bucket, and even a brief leadership should show up.
pub const LEADER: u64 = 5;
const FOLLOWER: u64 = 4;
const WAITING: u64 = 3;
const STALLED: u64 = 2;
const CUT_OFF: u64 = 1;
const DOWN: u64 = 0;

/// The timeline's symbols. They need no ASCII fallback, because plain mode lists events instead of a timeline.
const LEADER_SYMBOL: &str = "█";
const FOLLOWER_SYMBOL: &str = "━";
const WAITING_SYMBOL: &str = "┄";
const STALLED_SYMBOL: &str = "!";
const CUT_OFF_SYMBOL: &str = "/";
const DOWN_SYMBOL: &str = "×";
const UNKNOWN_SYMBOL: &str = "·";

/// Returns the value to record for a state, or `None` if nothing is known about the node.
pub fn mark(state: NodeState) -> Option<u64> {
    match state {
        NodeState::Leader => Some(LEADER),
        NodeState::Follower | NodeState::Spare | NodeState::Behind => Some(FOLLOWER),
        NodeState::Waiting | NodeState::Connecting | NodeState::Upgrading | NodeState::OldRelease => Some(WAITING),
        NodeState::Stalled => Some(STALLED),
        NodeState::CutOff => Some(CUT_OFF),
        NodeState::Down => Some(DOWN),
        NodeState::NoAnswer => None,
    }
}

/// Renders the latest roles as exactly `columns` cells, with the newest on the right. Unknown roles are dots.
pub fn spans(roles: &Series, columns: usize, ctx: &RenderContext) -> Vec<Span<'static>> {
    let samples: Vec<Option<u64>> = roles.latest(columns).collect();
    let padding = span(None, columns - samples.len(), ctx);
    let runs = samples.chunk_by(|before, after| before == after).map(|run| span(run[0], run.len(), ctx));
    std::iter::once(padding).chain(runs).collect()
}

fn span(role: Option<u64>, length: usize, ctx: &RenderContext) -> Span<'static> {
    match role {
        Some(LEADER) => Span::styled(LEADER_SYMBOL.repeat(length), ctx.theme.good),
        Some(FOLLOWER) => Span::styled(FOLLOWER_SYMBOL.repeat(length), ctx.theme.key),
        Some(WAITING) => Span::styled(WAITING_SYMBOL.repeat(length), ctx.theme.warn),
        Some(STALLED) => Span::styled(STALLED_SYMBOL.repeat(length), ctx.theme.bad),
        Some(CUT_OFF) => Span::styled(CUT_OFF_SYMBOL.repeat(length), ctx.theme.bad),
        Some(_) => Span::styled(DOWN_SYMBOL.repeat(length), ctx.theme.bad),
        None => Span::styled(UNKNOWN_SYMBOL.repeat(length), ctx.theme.border),
    }
}

/// Returns a line that explains the symbols. The rarer ones appear once a timeline has them, and displace the first
/// entries if `width` is too small.
pub fn legend<'a>(timelines: impl Iterator<Item = &'a Series>, width: u16, ctx: &RenderContext) -> Line<'static> {
    let seen: Vec<u64> = timelines.flat_map(|roles| roles.latest(width.into())).flatten().collect();
    let usual = [(LEADER, "leader"), (FOLLOWER, "follower"), (DOWN, "down")];
    let rare = [(WAITING, "waiting"), (STALLED, "stalled"), (CUT_OFF, "cut off")];
    let entries: Vec<_> = usual.into_iter().chain(rare.into_iter().filter(|(role, _)| seen.contains(role))).collect();

    let mut line = Line::default();
    for (at, (role, label)) in entries.iter().enumerate() {
        let gap = if at + 1 < entries.len() { "  " } else { "" };
        line.spans.extend([span(Some(*role), 1, ctx), Span::styled(format!(" {label}{gap}"), ctx.theme.dim)]);
    }
    while line.width() > usize::from(width) {
        line.spans.drain(..2);
    }
    line
}

/// Says how long a node has been down, such as `down 0:14` or `down 3 h`.
pub fn down_for(ms: i64) -> String {
    let seconds = ms.max(0) / 1000;
    match seconds / 3600 {
        0 => format!("down {}:{:02}", seconds / 60, seconds % 60),
        hours => format!("down {hours} h"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::widgets::series::BUCKET_MS;
    use crate::widgets::testing::mono;

    #[test]
    fn timeline_shows_roles_and_outages() {
        let mut roles = Series::default();
        for (bucket, role) in [(0, FOLLOWER), (1, LEADER), (2, LEADER), (3, DOWN), (5, FOLLOWER)] {
            roles.record(bucket * BUCKET_MS, role);
        }
        assert_eq!(Line::from(spans(&roles, 8, &mono())).to_string(), "··━██×·━");
    }
}
