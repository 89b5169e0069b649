//! The pane that shows the end of each node's Raft log.

use lectern_client::cluster::log::Columns;
use lectern_proto::v1::NodeStatus;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::{graph, raft_log};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::model::{Live, Row};
use crate::screens::labels;

/// The width of the label left of a log, such as `node 12 `.
const NAME_WIDTH: u16 = 8;
/// The width of the label right of a log, such as ` 12345 14 uncommitted`.
const STATE_WIDTH: u16 = 22;
/// The columns of the top border that the title and the legend's margins take.
const TITLE_WIDTH: u16 = 12;
/// The bottom border names each index that is a multiple of this.
const RULER_STEP: u64 = 10;

/// Draws the logs in a frame, with a legend and a ruler of indexes.
pub fn view(live: &Live, area: Rect, canvas: &mut Canvas<'_>) {
    let ctx = canvas.ctx;
    let inner = canvas.pane(area, "Raft log", false);
    let columns = view_rows(live, inner, canvas);

    let rows = live.rows();
    let legend = raft_log::legend(&columns, &logs(&rows), inner.width.saturating_sub(TITLE_WIDTH), ctx);
    graph::view_border_label(legend, Rect { y: area.y, ..inner }, canvas);

    let mut free_x = 0;
    for (x, index) in (inner.x + NAME_WIDTH..).zip(&columns.0) {
        let Some(index) = index.filter(|index| index % RULER_STEP == 0 && x >= free_x) else { continue };
        let label = format!("┴{index}");
        let width = u16::try_from(text::width(&label)).unwrap_or(u16::MAX).min(inner.right() - x);
        canvas.line(Rect::new(x, inner.bottom(), width, 1), Line::styled(label, ctx.theme.dim));
        free_x = x + width + 1;
    }
}

/// Draws a line for each node, and returns the entries that the lines show.
pub fn view_rows(live: &Live, area: Rect, canvas: &mut Canvas<'_>) -> Columns {
    let ctx = canvas.ctx;
    let rows = live.rows();
    let columns = Columns::new(&logs(&rows), area.width.saturating_sub(NAME_WIDTH + STATE_WIDTH).into());

    let row_line = |row: &Row| {
        let mut spans = vec![Span::raw(text::pad(&row.name(), NAME_WIDTH.into(), ""))];
        match &row.status {
            Some(log) => {
                spans.extend(raft_log::spans(&columns, log, row.reachable, ctx));
                spans.push(Span::styled(format!(" {} ", log.last_index), ctx.theme.dim));
                spans.push(state(row, log, live, ctx));
            }
            None => spans.push(Span::styled("unknown", ctx.theme.dim)),
        }
        Line::from(spans)
    };
    canvas.lines(area, rows.iter().filter(|row| row.number.is_some()).map(row_line));
    columns
}

fn logs(rows: &[Row]) -> Vec<&NodeStatus> {
    rows.iter().filter_map(|row| row.status.as_ref()).collect()
}

/// Says what sets a node's log apart from the leader's.
fn state(row: &Row, log: &NodeStatus, live: &Live, ctx: &RenderContext) -> Span<'static> {
    if !row.reachable {
        return Span::styled("last seen", ctx.theme.dim);
    }
    if let Some((_, transfer)) = live.transfers().find(|(_, transfer)| transfer.node_id == log.node_id) {
        return Span::styled(format!("snapshot {}", labels::percent_sent(transfer)), ctx.theme.info);
    }

    // Under a working leader, some entries are always on their way.
    let uncommitted = log.last_index.saturating_sub(log.commit_index);
    if uncommitted > 0 && !(row.state.is_up() && live.health.commits()) {
        return Span::styled(format!("{uncommitted} uncommitted"), ctx.theme.bad);
    }
    match live.lag(row) {
        0 if row.is_leader => Span::styled("leader", ctx.theme.accent),
        0 => Span::default(),
        lag => Span::styled(format!("{lag} behind"), ctx.theme.warn),
    }
}
