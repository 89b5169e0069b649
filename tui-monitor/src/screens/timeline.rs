//! A timeline of each node's role, showing when it was the leader, a follower or unreachable.

use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::text;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::model::{Live, ROLE_LEADER, Row};

/// The width of the label left of the timeline, such as `node 12 `.
const NAME_WIDTH: u16 = 8;
/// The width of the label right of the timeline, such as ` away 12:34`.
const ROLE_WIDTH: u16 = 13;

/// The timeline's symbols. They need no ASCII fallback, because plain mode hides the timeline.
const FOLLOWER_SYMBOL: &str = "─";
const OUTAGE_START_SYMBOL: &str = "╳";
const OUTAGE_SYMBOL: &str = "┈";

/// Returns the timeline's height in lines. The height is 0 in plain mode, because a screen reader can't read the
/// timeline. The event log has the same information.
pub fn height(live: &Live, ctx: &RenderContext) -> u16 {
    if ctx.plain { 0 } else { u16::try_from(live.roles.len()).unwrap_or(u16::MAX) }
}

/// Draws one line per node, with the latest time on the right.
pub fn view(live: &Live, area: Rect, canvas: &mut Canvas<'_>) {
    if area.is_empty() {
        return;
    }
    let ctx = canvas.ctx;
    let columns = usize::from(area.width.saturating_sub(NAME_WIDTH + ROLE_WIDTH));
    let rows = live.rows();
    for (line, (number, roles)) in area.rows().zip(&live.roles) {
        let samples: Vec<Option<u64>> = roles.latest(columns).collect();
        let padding = " ".repeat(columns - samples.len());
        let mut spans =
            vec![Span::raw(text::pad(&format!("node {number}"), NAME_WIDTH.into(), "")), Span::raw(padding)];
        spans.extend(timeline_spans(&samples, ctx));
        if let Some(row) = rows.iter().find(|row| row.number == Some(*number)) {
            let style = if row.reachable { ctx.theme.dim } else { ctx.theme.bad };
            spans.push(Span::styled(format!(" {}", role(row, ctx.now_ms)), style));
        }
        canvas.line(line, Line::from(spans));
    }
}

/// Returns the node's current role, or how long it has been unreachable.
fn role(row: &Row, now_ms: i64) -> String {
    match row.answered_at_ms {
        _ if row.reachable => row.role.into(),
        None => "away".into(),
        Some(at_ms) => {
            let seconds = (now_ms - at_ms).max(0) / 1000;
            match seconds / 3600 {
                0 => format!("away {}:{:02}", seconds / 60, seconds % 60),
                hours => format!("away {hours} h"),
            }
        }
    }
}

/// Returns one span for each run of samples with the same role.
fn timeline_spans(samples: &[Option<u64>], ctx: &RenderContext) -> Vec<Span<'static>> {
    let theme = ctx.theme;
    let mut spans = Vec::new();
    for run in samples.chunk_by(|before, after| before == after) {
        let length = run.len();
        spans.push(match run[0] {
            Some(ROLE_LEADER) => Span::styled(ctx.glyphs.full.repeat(length), theme.good),
            Some(_) => Span::styled(FOLLOWER_SYMBOL.repeat(length), theme.border),
            // Draw blanks for the period before the node's first response.
            None if spans.is_empty() => Span::raw(" ".repeat(length)),
            None => Span::styled(OUTAGE_START_SYMBOL.to_owned() + &OUTAGE_SYMBOL.repeat(length - 1), theme.bad),
        });
    }
    spans
}

#[cfg(test)]
mod tests {
    use lectern_tui_kit::theme::ThemeName;

    use super::*;
    use crate::model::ROLE_FOLLOWER;

    #[test]
    fn timeline_shows_roles_and_outages() {
        let ctx = RenderContext::new(ThemeName::Mono, false);
        let shown = |samples: &[Option<u64>]| Line::from(timeline_spans(samples, &ctx)).to_string();
        let (leads, follows) = (Some(ROLE_LEADER), Some(ROLE_FOLLOWER));
        assert_eq!(shown(&[None, follows, follows, leads, leads, None, None, follows]), " ──██╳┈─");
    }
}
