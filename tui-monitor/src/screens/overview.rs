//! The start screen: the node table, charts of the last few minutes, and the event log.

use crossterm::event::MouseEvent;
use lectern_tui_kit::action::{self, Action, LIST, OPEN, Scope};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Cx, Screen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::graph::{Graph, Unit};
use lectern_tui_kit::widgets::series::Series;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::{Position, Rect};
use ratatui::text::Line;

use super::node::NodeScreen;
use super::orders::{self, CommandFlow, MEMBERSHIP};
use super::{timeline, words};
use crate::actions::{HOLD, NEXT_PANE, OVERVIEW};
use crate::effects::{Effect, Message, Monitor};
use crate::events::Event;
use crate::model::{Live, Model, Row};

/// The actions available on the overview screen.
pub const SCOPE: Scope = Scope { name: "overview", title: "All nodes", groups: &[&OVERVIEW, &MEMBERSHIP, &LIST] };

/// The minimum height of the event log, including its heading. With less space, the log is hidden.
const MIN_LOG_HEIGHT: u16 = 3;
/// The minimum screen height for drawing taller charts.
const TALL: u16 = 30;

/// A pane that can have the keyboard focus.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Pane {
    Nodes,
    Log,
}

/// The overview screen, which lists all nodes and recent events.
pub struct Overview {
    nodes: Table<Row>,
    log: Table<Event>,
    pane: Pane,
    orders: CommandFlow,
    /// Where the log was last drawn, used to route mouse clicks.
    log_area: std::cell::Cell<Rect>,
}

impl Default for Overview {
    fn default() -> Self {
        Self {
            nodes: nodes_table(),
            log: log_table(),
            pane: Pane::Nodes,
            orders: CommandFlow::default(),
            log_area: std::cell::Cell::default(),
        }
    }
}

/// Returns a table cell with a value from the node's own status, or a dash if the node is unreachable.
fn fact(row: &Row, ctx: &RenderContext, fact: impl Fn(&lectern_proto::v1::NodeStatus) -> String) -> Line<'static> {
    let value = row.status.as_ref().filter(|_| row.reachable).map(fact);
    value.map_or_else(|| Line::styled(ctx.glyphs.dash, ctx.theme.dim), Line::raw)
}

fn nodes_table() -> Table<Row> {
    let number =
        |row: &Row, ctx: &RenderContext| row.number.map_or(ctx.glyphs.dash.to_owned(), |number| number.to_string());
    let columns = vec![
        Column::new("node", Width::Fixed(4), move |row: &Row, ctx: &RenderContext| Line::raw(number(row, ctx))).right(),
        Column::new("role", Width::Fill(1), |row: &Row, ctx: &RenderContext| Line::from(words::role(row, ctx)))
            .min_width(18),
        Column::new("address", Width::Fixed(18), |row: &Row, _| Line::raw(row.address.clone())).drop_order(2),
        Column::new("term", Width::Fixed(5), |row: &Row, ctx: &RenderContext| {
            Line::raw(row.term.map_or(ctx.glyphs.dash.to_owned(), |term| term.to_string()))
        })
        .right()
        .drop_order(6),
        Column::new("commit", Width::Fixed(9), |row: &Row, ctx: &RenderContext| {
            fact(row, ctx, |status| status.commit_index.to_string())
        })
        .right()
        .drop_order(5),
        Column::new("applied", Width::Fixed(9), |row: &Row, ctx: &RenderContext| {
            fact(row, ctx, |status| status.applied_index.to_string())
        })
        .right()
        .drop_order(4),
        Column::new("behind", Width::Fixed(12), |row: &Row, ctx: &RenderContext| {
            match row.behind.filter(|_| row.reachable) {
                Some(behind) => words::lag(behind, ctx),
                None => Line::styled(ctx.glyphs.dash, ctx.theme.dim),
            }
        }),
        Column::new("memory", Width::Fixed(9), |row: &Row, ctx: &RenderContext| {
            fact(row, ctx, |status| text::size(status.resident_bytes))
        })
        .right()
        .drop_order(7),
        Column::new("disk free", Width::Fixed(10), |row: &Row, ctx: &RenderContext| {
            fact(row, ctx, |status| text::size(status.disk_free_bytes))
        })
        .right()
        .drop_order(8),
        Column::new("clock", Width::Fixed(8), clock_cell).right().drop_order(9),
        Column::new("ping", Width::Fixed(7), |row: &Row, ctx: &RenderContext| match row.round_trip_us {
            Some(us) => Line::raw(words::latency(us)),
            None => Line::styled(ctx.glyphs.dash, ctx.theme.dim),
        })
        .right()
        .drop_order(3),
        Column::new("answered", Width::Fixed(14), |row: &Row, ctx: &RenderContext| {
            let style = if row.reachable { ctx.theme.good } else { ctx.theme.bad };
            Line::styled(words::answered(row, ctx.now_ms), style)
        })
        .drop_order(1),
    ];
    Table::new(columns, Row::key, "No node is known yet.")
}

fn clock_cell(row: &Row, ctx: &RenderContext) -> Line<'static> {
    let offset = row.status.as_ref().filter(|_| row.reachable).and_then(|status| status.clock_offset_seconds);
    match offset {
        Some(seconds) if words::clock_is_off(seconds) => Line::styled(words::clock(seconds), ctx.theme.bad),
        Some(seconds) => Line::raw(words::clock(seconds)),
        None => Line::styled(ctx.glyphs.dash, ctx.theme.dim),
    }
}

fn log_table() -> Table<Event> {
    let columns = vec![
        Column::new("time", Width::Fixed(12), |event: &Event, ctx: &RenderContext| {
            Line::styled(ctx.time_of_day(event.at_ms), ctx.theme.dim)
        }),
        Column::new("event", Width::Fill(1), |event: &Event, ctx: &RenderContext| {
            Line::styled(event.description(), words::event_style(event, ctx))
        }),
    ];
    let key = |event: &Event| format!("{} {}", event.at_ms, event.description());
    Table::new(columns, key, "No events since the monitor started.")
}

impl Overview {
    fn refresh(&mut self, live: &Live) {
        self.nodes.set_rows(live.rows());
        let at_top = self.log.position() == 0;
        self.log.set_rows(live.log.newest_first().cloned().collect());
        if at_top {
            // If the newest event was selected, move the selection to the new top row.
            self.log.act(&action::TOP);
        }
    }

    /// Returns the number of the selected node, which is the target of operator commands.
    fn selected(&self) -> Option<u64> {
        self.nodes.selected().and_then(|row| row.number)
    }

    fn table(&mut self) -> &mut dyn Part {
        match self.pane {
            Pane::Nodes => &mut self.nodes,
            Pane::Log => &mut self.log,
        }
    }
}

impl Screen<Monitor> for Overview {
    fn scope(&self) -> &'static Scope {
        &SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "cluster".into()
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        match *action {
            action::CLUSTER => Some("This screen already shows the cluster.".into()),
            OPEN if self.pane == Pane::Log && self.log.selected().is_none_or(|event| event.node.is_none()) => {
                Some("This event is not about a single node.".into())
            }
            OPEN if model.shown().rows().is_empty() => Some("No node is known yet.".into()),
            // Disable commands in the log pane. A command acts on the node that is selected in the table, but the
            // selected event may be about a different node.
            _ if self.pane == Pane::Log && orders::command_of(action).is_some() && model.operator().is_some() => {
                Some("Press tab and select a node first.".into())
            }
            _ => orders::disabled(action, self.selected(), model),
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_, Monitor>) {
        let addresses: Vec<String> = cx.model.shown().addresses().map(ToOwned::to_owned).collect();
        for address in addresses {
            cx.request(Effect::Poll { address });
        }
        self.refresh(cx.model.shown());
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Monitor>) -> bool {
        match *action {
            HOLD => {
                cx.model.toggle_pause(cx.now_ms);
                self.refresh(cx.model.shown());
            }
            NEXT_PANE => self.pane = if self.pane == Pane::Nodes { Pane::Log } else { Pane::Nodes },
            OPEN => {
                let key = match self.pane {
                    Pane::Nodes => self.nodes.selected().map(Row::key),
                    Pane::Log => self.log.selected().and_then(|event| event.node).map(|number| number.to_string()),
                };
                if let Some(key) = key {
                    cx.push(NodeScreen::new(key));
                }
            }
            _ => match (orders::command_of(action), self.selected()) {
                (Some(command), Some(node)) => self.orders.begin(command, node, cx),
                _ => return self.table().act(action),
            },
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(match self.pane {
            Pane::Nodes => &self.nodes,
            Pane::Log => &self.log,
        })
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(self.table())
    }

    fn mouse(&mut self, event: MouseEvent, cx: &mut Cx<'_, Monitor>) {
        let in_log = self.log_area.get().contains(Position::new(event.column, event.row));
        self.pane = if in_log { Pane::Log } else { Pane::Nodes };
        let outcome = self.table().mouse(event);
        self.on_outcome(outcome, cx);
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_, Monitor>) {
        self.orders.confirmed(request, cx);
    }

    fn received(&mut self, request: RequestId, heard: Message, cx: &mut Cx<'_, Monitor>) {
        let answer = match heard {
            Message::Status(answer) => answer,
            other => return self.orders.heard(request, other, cx),
        };
        for address in cx.model.record_answer(answer, cx.now_ms) {
            cx.request(Effect::Poll { address });
        }
        if !cx.model.is_paused() {
            self.refresh(cx.model.shown());
        }
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let live = model.shown();
        let ctx = RenderContext { now_ms: model.shown_at(canvas.ctx.now_ms), ..canvas.ctx.clone() };
        let mut canvas = PausableCanvas { canvas, ctx };
        canvas.with(|canvas| self.view_at(live, area, canvas));
    }
}

/// Wraps a canvas, so that drawing uses the frozen time while the display is paused.
struct PausableCanvas<'a, 'b> {
    canvas: &'a mut Canvas<'b>,
    ctx: RenderContext,
}

impl PausableCanvas<'_, '_> {
    fn with(&mut self, view: impl FnOnce(&mut Canvas<'_>)) {
        let mut canvas = Canvas::new(self.canvas.buf, &self.ctx);
        view(&mut canvas);
        self.canvas.cursor = canvas.cursor;
    }
}

/// The areas of the screen.
struct Layout {
    headline: Rect,
    nodes: Rect,
    charts: Rect,
    timeline: Rect,
    log: Rect,
}

impl Overview {
    fn view_at(&self, live: &Live, area: Rect, canvas: &mut Canvas<'_>) {
        let header = header_lines(live, area, canvas.ctx);
        let layout = self.layout(area, header.len(), timeline::height(live, canvas.ctx), canvas.ctx);
        canvas.lines(layout.headline, header);
        self.log_area.set(layout.log);
        self.nodes.view(layout.nodes, canvas, self.pane == Pane::Nodes);
        timeline::view(live, layout.timeline, canvas);
        view_charts(live, layout.charts, canvas);
        self.log.view(layout.log, canvas, self.pane == Pane::Log);
    }

    /// Divides up the screen. In order of priority, space goes to the node table, the log, the role timeline and the
    /// charts. Parts that don't fit are hidden, but the focused pane is always shown.
    fn layout(&self, area: Rect, header_len: usize, timeline_height: u16, ctx: &RenderContext) -> Layout {
        let gap = u16::from(area.height > 14);
        let headline_height = u16::try_from(header_len).unwrap_or(u16::MAX).min(area.height);
        let slice = |y: u16, height: u16| {
            let y = y.min(area.bottom());
            Rect { y, height: height.min(area.bottom() - y), ..area }
        };
        let headline = slice(area.y, headline_height);
        let top = headline.bottom() + gap;
        let available = area.bottom().saturating_sub(top);
        let wanted = u16::try_from(self.nodes.rows().len()).unwrap_or(u16::MAX).saturating_add(1);
        if available < wanted.saturating_add(MIN_LOG_HEIGHT) {
            let whole = slice(top, available);
            let nothing = slice(area.bottom(), 0);
            let (nodes, log) = if self.pane == Pane::Nodes { (whole, nothing) } else { (nothing, whole) };
            return Layout { headline, nodes, charts: nothing, timeline: nothing, log };
        }
        // An active filter takes one extra line.
        let filter = u16::from(self.nodes.text_focus() || self.nodes.shown_count() < self.nodes.rows().len());
        let nodes = slice(top, (wanted + filter).min(available - MIN_LOG_HEIGHT));
        // Only plain mode needs gaps between the panes. In other modes, their frames separate them.
        let gap = if ctx.plain { gap } else { 0 };
        // Place a part below the previous one, unless doing so would leave too few lines for the log.
        let below = |above: Rect, height: u16| {
            let left = area.bottom().saturating_sub(above.bottom());
            let fits = height > 0 && left > height + 2 * gap + MIN_LOG_HEIGHT;
            if fits { slice(above.bottom() + gap, height) } else { slice(above.bottom(), 0) }
        };
        let timeline = below(nodes, timeline_height);
        let charts = below(timeline, charts_height(area, ctx));
        let log = slice(charts.bottom() + gap, area.height);
        Layout { headline, nodes, charts, timeline, log }
    }
}

/// Returns the lines above the node table: the headline, pending membership changes, notices and snapshot transfers.
fn header_lines(live: &Live, area: Rect, ctx: &RenderContext) -> Vec<Line<'static>> {
    /// The maximum number of notices of each kind in the header. The event log lists all notices.
    const MAX_NOTICES: usize = 3;
    let max_changes = if area.height >= TALL { live.cluster.nodes.len() } else { MAX_NOTICES };
    let (sentence, style) = words::headline(live, ctx);
    let lines = text::wrapped(&sentence, area.width, style);
    let joint = live.cluster.membership.as_ref().is_some_and(|membership| membership.joint);
    let joint = joint.then(|| Line::styled(words::JOINT_CONSENSUS_NOTICE, ctx.theme.info));
    let next = live
        .pending_changes()
        .into_iter()
        .take(max_changes)
        .map(|(number, degraded, next)| words::next_change(number, degraded, next, ctx));
    let notices = live.notices().take(MAX_NOTICES).flat_map(|(number, notice)| {
        let message = format!("node {number}: {}", text::clean(notice));
        warning_lines(&message, area, ctx)
    });
    let outside = live.cluster.outside.iter().take(MAX_NOTICES);
    let outside =
        outside.flat_map(|(number, address)| warning_lines(&words::non_member_warning(*number, address), area, ctx));
    let transfers = live.transfers().take(MAX_NOTICES).map(|(number, transfer)| {
        Line::styled(format!("  node {number} {}", words::snapshot(transfer)), ctx.theme.info)
    });
    lines.chain(joint).chain(next).chain(notices).chain(outside).chain(transfers).collect()
}

/// Formats a warning, wrapped over as many lines as needed so that nothing is cut off.
fn warning_lines(message: &str, area: Rect, ctx: &RenderContext) -> Vec<Line<'static>> {
    /// The width of the warning mark and the space after it. Continuation lines are indented by this width.
    const MARGIN: u16 = 2;
    let lines = text::wrap(message, area.width.saturating_sub(MARGIN).into()).into_iter().enumerate();
    let marked = |(at, line): (usize, String)| {
        let mark = if at == 0 { ctx.glyphs.failed } else { " " };
        Line::styled(format!("{mark} {line}"), ctx.theme.warn)
    };
    lines.map(marked).collect()
}

/// Returns the height of the chart area. Charts are side by side on a wide screen and stacked on a narrow one.
fn charts_height(area: Rect, ctx: &RenderContext) -> u16 {
    let chart_height = match area.height {
        // Plain mode describes each chart in two lines of text, regardless of the screen height.
        _ if ctx.plain => 2,
        height if height >= TALL => 7,
        _ => 4,
    };
    if area.width >= WIDE { chart_height } else { 2 * chart_height }
}

/// The minimum screen width for two charts side by side.
const WIDE: u16 = 76;
/// The minimum screen width for three charts side by side.
const VERY_WIDE: u16 = 114;

fn view_charts(live: &Live, area: Rect, canvas: &mut Canvas<'_>) {
    let nothing = Series::default();
    let trips = live.cluster.leader.and_then(|leader| live.round_trips.get(&leader)).unwrap_or(&nothing);
    let latency = |title, series, min_scale| Graph { title, series, unit: Unit::Microseconds, min_scale };
    let writes =
        Graph { title: "writes", series: live.writes.per_second(), unit: Unit::PerSecond, min_scale: MIN_SCALE_WRITES };
    let trips = latency("leader ping", trips, words::MIN_SCALE_ROUND_TRIP_US);
    let commits = latency("commit, median", &live.commits, MIN_SCALE_COMMIT_US);
    let mut charts = vec![writes];
    if live.commits.has_samples() {
        charts.push(commits);
    }
    if charts.len() == 1 || area.width >= VERY_WIDE {
        charts.push(trips);
    }
    if area.is_empty() {
        return;
    }
    let count = u16::try_from(charts.len()).unwrap_or(1);
    let side_by_side = area.width >= WIDE;
    let (width, height) =
        if side_by_side { (area.width / count, area.height) } else { (area.width, area.height / count) };
    // Text without a frame needs a margin.
    let margin = if canvas.ctx.plain { 2 } else { 0 };
    for (at, chart) in (0..).zip(charts) {
        let chart_area = if side_by_side {
            Rect { x: area.x + at * width, width: width - margin, ..area }
        } else {
            Rect { y: area.y + at * height, height, ..area }
        };
        chart.view(chart_area, canvas);
    }
}

/// The minimum vertical scale of the chart of writes per second, so that a single write doesn't look like a spike.
const MIN_SCALE_WRITES: u64 = 20;
const MIN_SCALE_COMMIT_US: u64 = 10_000;
