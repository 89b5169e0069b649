//! Draws the cluster's health in a line: its colour, a dot for each server, and the links between them.

use lectern_client::cluster::{Condition, Health, NodeState, PeerLink};
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use crate::render_context::{Glyphs, RenderContext};
use crate::text;

/// The title line has a dot for each server, unless there are more servers than this.
const MAX_DOTS: usize = 9;

/// Returns the style of a sentence about the cluster's health.
pub fn health_style(health: &Health, ctx: &RenderContext) -> Style {
    match health.condition {
        _ if health.is_whole() => ctx.theme.good,
        Condition::Working | Condition::Electing | Condition::Upgrading => ctx.theme.warn,
        _ => ctx.theme.bad,
    }
}

/// Draws which nodes reach each other, as in `Links  1─×─3  2─×─3  1───2`. Returns nothing unless a link is broken.
pub fn link_lines(health: &Health, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let Some(sentence) = health.broken_links_sentence() else { return Vec::new() };
    if ctx.plain || ctx.glyphs == Glyphs::ASCII {
        return text::wrapped(&sentence, width, ctx.theme.bad).collect();
    }

    let mut lines = Vec::new();
    let mut line = Line::from(Span::styled("Links", ctx.theme.dim));
    for &PeerLink { ends: [one, other], is_broken } in &health.links {
        let (wire, style) = if is_broken { ("─×─", ctx.theme.bad) } else { ("───", ctx.theme.good) };
        let pair = Span::styled(format!("  {one}{wire}{other}"), style);
        if line.width() + pair.width() > usize::from(width) {
            lines.push(std::mem::replace(&mut line, Line::raw("     ")));
        }
        line.push_span(pair);
    }
    lines.push(line);
    lines
}

/// Returns a filled dot if the server is up, and an empty one otherwise.
pub(super) fn dot(state: NodeState, ctx: &RenderContext) -> Span<'static> {
    let (up, down) = if ctx.glyphs == Glyphs::ASCII { ("*", "o") } else { ("●", "○") };
    let style = match state {
        NodeState::Leader | NodeState::Follower | NodeState::Spare => ctx.theme.good,
        NodeState::Waiting
        | NodeState::Behind
        | NodeState::Connecting
        | NodeState::Upgrading
        | NodeState::OldRelease => ctx.theme.warn,
        NodeState::Stalled | NodeState::CutOff | NodeState::NoAnswer | NodeState::Down => ctx.theme.bad,
    };
    Span::styled(if state.is_up() { up } else { down }, style)
}

/// Returns the indicator for the title line in its long and its short form, such as `●●○ 2 of 3 servers` and `●●○`.
pub(crate) fn title_indicators(health: &Health, ctx: &RenderContext) -> [Line<'static>; 2] {
    let up = health.up();
    let all = health.nodes.len();
    let label = match health.condition {
        Condition::Working if up == all => format!("{} up", text::count(all as u64, "server")),
        Condition::Working => format!("{up} of {all} servers"),
        Condition::DisksFull => "disks full".into(),
        Condition::PacketsLost => "uploads blocked".into(),
        Condition::Electing => "electing a leader".into(),
        Condition::Blocked => "no leader".into(),
        Condition::Stalled => "stalled".into(),
        Condition::Upgrading => "upgrading".into(),
        Condition::NoMajority => format!("only {up} of {all} servers"),
        Condition::Partitioned => "no majority".into(),
        Condition::Offline => "offline".into(),
    };

    let style = if health.is_whole() { ctx.theme.dim } else { health_style(health, ctx) };
    if ctx.plain || !(1..=MAX_DOTS).contains(&all) {
        let keeps_label = up == 0
            || matches!(
                health.condition,
                Condition::Stalled
                    | Condition::Blocked
                    | Condition::Upgrading
                    | Condition::DisksFull
                    | Condition::PacketsLost
            );
        let short = if keeps_label { label.clone() } else { format!("{up}/{all} up") };
        return [Span::styled(label, style).into(), Span::styled(short, style).into()];
    }

    let dots: Line<'static> = health.nodes.iter().map(|node| dot(node.state, ctx)).collect();
    let mut long = dots.clone();
    long.push_span(Span::styled(format!(" {label}"), style));
    [long, dots]
}
