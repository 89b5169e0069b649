//! Draws a card for each node: its role, its trouble, its load and its machine.

use lectern_client::cluster::NodeState;
use lectern_proto::v1::{NodeLoad, NodeStatus};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::graph::view_border_label;
use lectern_tui_kit::widgets::timeline::down_for;
use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};

use crate::model::{Live, Row};
use crate::screens::labels;

const MIN_WIDTH: u16 = 20;
/// The heights of a card with few and with all lines about its machine.
const SHORT: u16 = 7;
const TALL: u16 = 10;

/// Returns the areas of `count` cards at the top of `room`, or none if they don't fit.
pub fn arrange(count: usize, room: Rect) -> Vec<Rect> {
    let count = u16::try_from(count).unwrap_or(u16::MAX);
    let rows = count.div_ceil((room.width / MIN_WIDTH).max(1));
    if count == 0 || rows > room.height / SHORT {
        return Vec::new();
    }
    let columns = count.div_ceil(rows);
    let height = if rows <= room.height / TALL { TALL } else { SHORT };
    let edge = |column: u16| room.x + room.width / columns * column + column.min(room.width % columns);
    let area = |at: u16| {
        let x = edge(at % columns);
        Rect::new(x, room.y + at / columns * height, edge(at % columns + 1) - x, height)
    };
    (0..count).map(area).collect()
}

pub fn view(row: &Row, live: &Live, is_selected: bool, area: Rect, canvas: &mut Canvas<'_>) {
    let ctx = canvas.ctx;
    let inner = canvas.pane(area, &row.name(), is_selected);
    if let Some(term) = row.term.map(|term| format!("term {term}")) {
        let title_width = u16::try_from(row.name().len() + 2).unwrap_or(u16::MAX).min(inner.width);
        let border = Rect { x: inner.x + title_width, y: area.y, width: inner.width - title_width, height: 1 };
        view_border_label(Line::styled(term, ctx.theme.dim), border, canvas);
    }
    let margin = u16::from(area.width >= MIN_WIDTH + 4);
    let inner = Rect { x: inner.x + margin, width: inner.width - 2 * margin, ..inner };
    let card = Card { row, live, width: inner.width.into(), ctx };
    let ping = row.round_trip_us.map_or_default(|us| format!("ping {}", labels::latency(us)));
    let mut lines = vec![card.spread(card.role(), Span::styled(ping, ctx.theme.dim))];
    lines.extend(row.status.iter().map(|status| card.replication(status)));

    // Trouble takes the place of the machine's details.
    for (note, style) in card.notes() {
        let room = usize::from(inner.height).saturating_sub(lines.len());
        let mut wrapped = text::wrap(note, card.width);
        if room > 0 && wrapped.len() > room {
            // The overlong last line gets an ellipsis when it is drawn.
            let rest = wrapped.split_off(room - 1).join(" ");
            wrapped.push(rest);
        }
        lines.extend(wrapped.into_iter().map(|line| Line::styled(line, style)));
    }
    lines.push(Line::styled(row.address.clone(), ctx.theme.dim));
    if row.reachable {
        lines.extend(row.status.iter().filter_map(|status| status.load).flat_map(|load| card.load(load)));
        lines.extend(row.status.iter().flat_map(|status| card.machine(status)));
    }
    canvas.lines(inner, lines);
}

struct Card<'a> {
    row: &'a Row,
    live: &'a Live,
    width: usize,
    ctx: &'a RenderContext,
}

impl Card<'_> {
    fn role(&self) -> Span<'static> {
        let role = labels::role(self.row, self.ctx);
        let badge =
            |label: &str, style: Style| Span::styled(format!(" {label} "), style.add_modifier(Modifier::REVERSED));
        match self.live.down_since_ms(self.row) {
            Some(_) if self.row.state == NodeState::NoAnswer => badge(self.row.state.label(), self.ctx.theme.bad),
            Some(at_ms) if !self.row.reachable => {
                badge(&down_for(self.ctx.now_ms.saturating_sub(at_ms)), self.ctx.theme.bad)
            }
            _ if self.row.state.is_impaired() => badge(&self.impairment(), self.ctx.theme.bad),
            _ if self.row.is_leader => badge(&role.content, self.ctx.theme.good),
            _ => role,
        }
    }

    /// Returns the node's warning, what happens to it next, and why it is unreachable.
    fn notes(&self) -> Vec<(&str, Style)> {
        let theme = self.ctx.theme;
        let mut notes = Vec::new();

        if self.row.reachable {
            notes.extend(self.row.status.iter().map(|status| (status.notice.as_str(), theme.warn)));
        }
        if let Some(member) = &self.row.member {
            // The badge already says how long the node has been offline.
            let next = self.live.next_step(member);
            let after_offline = next.strip_prefix("offline ").and_then(|rest| rest.split_once("; "));
            notes.push((after_offline.map_or(next, |(_, step)| step).trim_start_matches("is "), theme.info));
        }
        notes.extend(self.row.problem.as_deref().map(|problem| (problem, theme.dim)));

        notes.retain(|(note, _)| !note.is_empty());
        notes
    }

    /// Returns the state with its duration, if that is known, such as `cut off 0:14`.
    fn impairment(&self) -> String {
        let label = self.row.state.label();
        let stalled_ms = self.row.status.as_ref().and_then(|status| status.stall).map(|stall| stall.duration_ms);
        let silent_ms = self.row.member.as_ref().and_then(|member| member.silent_ms);
        match stalled_ms.or(silent_ms).map(|ms| ms / 1000) {
            Some(seconds) => format!("{label} {}:{:02}", seconds / 60, seconds % 60),
            None => label.into(),
        }
    }

    fn style(&self) -> Style {
        match self.live.lag(self.row) {
            _ if !self.row.state.is_up() => self.ctx.theme.bad,
            0 => self.ctx.theme.good,
            _ => self.ctx.theme.warn,
        }
    }

    fn replication(&self, status: &NodeStatus) -> Line<'static> {
        if let Some((_, it)) = self.live.transfers().find(|(_, transfer)| transfer.node_id == status.node_id) {
            let percent = labels::percent_sent(it);
            return self.meter("snapshot", it.bytes_done, it.bytes_total, &percent, self.ctx.theme.info);
        }
        match self.live.lag(self.row) {
            _ if self.row.is_leader => Line::raw(format!("committed {}", status.commit_index)),
            0 if !self.row.state.is_up() => Line::default(),
            0 if self.live.health.leader.is_none() => Line::styled("no leader", self.ctx.theme.warn),
            0 => Line::raw("up to date"),
            1 => Line::styled("1 entry behind", self.style()),
            lag => Line::styled(format!("{lag} entries behind"), self.style()),
        }
    }

    fn load(&self, load: NodeLoad) -> [Line<'static>; 2] {
        let cpu = format!("CPU {:.0}%", load.cpu_percent);
        let clients = text::count(load.clients, "client");
        let calls = format!("{} calls/s", labels::rate(load.calls_per_second));
        let errors = format!("{} errors/s", labels::rate(load.errors_per_second));
        [
            self.spread(cpu.into(), clients.into()),
            self.spread(calls.into(), Span::styled(errors, labels::errors_style(load.errors_per_second, self.ctx))),
        ]
    }

    fn machine(&self, status: &NodeStatus) -> [Line<'static>; 3] {
        let theme = self.ctx.theme;
        let used = status.disk_total_bytes.saturating_sub(status.disk_free_bytes);
        let free = format!("{} free", text::size(status.disk_free_bytes));
        let memory = text::size(status.resident_bytes);

        // A wrong clock matters more than the disk's speed.
        let (label, value) = match status.clock_offset_seconds.filter(|seconds| labels::clock_is_off(*seconds)) {
            Some(seconds) => ("clock offset", Span::styled(labels::clock(seconds), theme.bad)),
            None => ("log sync", status.log_sync_p50_us.map_or(self.ctx.glyphs.dash.into(), labels::latency).into()),
        };
        [
            self.meter("disk", used, status.disk_total_bytes, &free, theme.key),
            self.spread(Span::styled("memory", theme.dim), memory.into()),
            self.spread(Span::styled(label, theme.dim), value),
        ]
    }

    /// Puts `right` at the end of the line, if it fits.
    fn spread(&self, left: Span<'static>, right: Span<'static>) -> Line<'static> {
        match self.width.saturating_sub(left.width() + right.width()) {
            0 => left.into(),
            gap => Line::from(vec![left, Span::raw(" ".repeat(gap)), right]),
        }
    }

    /// Returns a label and a value, with a bar between them if there is room.
    fn meter(&self, label: &'static str, part: u64, whole: u64, value: &str, style: Style) -> Line<'static> {
        let label = Span::styled(label, self.ctx.theme.dim);
        let cells = u8::try_from(self.width.saturating_sub(label.width() + value.len() + 2)).unwrap_or(u8::MAX);
        if cells < 3 {
            return self.spread(label, Span::raw(value.to_owned()));
        }
        let signed = |number| i64::try_from(number).unwrap_or(i64::MAX);
        let [full, empty] = self.ctx.meter(signed(part), signed(whole), cells, style);
        Line::from(vec![label, Span::raw(" "), full, empty, Span::raw(format!(" {value}"))])
    }
}
