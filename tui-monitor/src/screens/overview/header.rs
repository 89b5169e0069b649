//! The lines above the nodes. Their number depends only on the terminal, so that nothing moves during a failure.

use lectern_tui_kit::cluster::link_lines;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::text;
use ratatui::text::Line;

use crate::model::Live;
use crate::screens::labels;

/// In a narrower terminal, the headline takes two lines.
const HEADLINE_WIDTH: u16 = 76;

/// Returns the headline, followed by as many as fit of the broken links, the demo's class and the most urgent note.
pub fn lines(live: &Live, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let (headline, style) = labels::headline(live, ctx);
    let mut lines: Vec<Line<'static>> = text::wrapped(&headline, width, style).collect();
    // Only plain mode has room for a second line of links.
    lines.extend(link_lines(&live.health, if ctx.plain { width } else { u16::MAX }, ctx));
    if !live.class.is_empty() {
        lines.push(Line::styled(live.class.clone(), ctx.theme.info));
    }

    let notes = notes(live, ctx);
    if ctx.plain {
        // A screen reader gets no cards, so it needs every note here.
        lines.extend(notes.iter().flat_map(|note| text::wrapped(&note.to_string(), width, note.style)));
        return lines;
    }
    if let Some((first, others)) = notes.split_first() {
        let more = if others.is_empty() { String::new() } else { format!(" (+{} more)", others.len()) };
        let note = text::fit(&first.to_string(), usize::from(width).saturating_sub(more.len()), ctx.glyphs.ellipsis);
        lines.push(Line::styled(note + &more, first.style));
    }

    lines.resize(if width < HEADLINE_WIDTH { 3 } else { 2 }, Line::default());
    lines
}

/// Returns the upgrade's progress, warnings, membership changes and snapshot transfers, the most urgent first.
fn notes(live: &Live, ctx: &RenderContext) -> Vec<Line<'static>> {
    let theme = ctx.theme;
    let mut notes = Vec::new();

    for sentence in live.health.upgrade_sentences() {
        notes.push(Line::styled(sentence, theme.warn));
    }
    for (number, address) in &live.cluster.outside {
        notes.push(Line::styled(labels::non_member_warning(*number, address), theme.warn));
    }
    for (number, notice) in live.notices() {
        notes.push(Line::styled(format!("Node {number}: {notice}"), theme.warn));
    }
    if live.cluster.membership.as_ref().is_some_and(|membership| membership.joint) {
        notes.push(Line::styled(labels::JOINT_CONSENSUS_NOTICE, theme.info));
    }
    for (number, degraded, next) in live.pending_changes() {
        let style = if degraded { theme.bad } else { theme.info };
        notes.push(Line::styled(format!("Node {number} {next}"), style));
    }
    for (number, transfer) in live.transfers() {
        notes.push(Line::styled(format!("Node {number} {}", labels::snapshot(transfer)), theme.info));
    }

    // Operators often come after the trouble, when all is green again.
    if notes.is_empty()
        && live.health.is_whole()
        && let Some((at_ms, incident)) = live.events.last_incident()
    {
        notes.push(Line::styled(format!("Last incident, {}: {incident}", labels::ago(at_ms, ctx.now_ms)), theme.dim));
    }
    notes
}
