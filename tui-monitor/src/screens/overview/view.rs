//! Lays out and draws the overview. The events get all rows that the other panes leave.

use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::widgets::Part as _;
use lectern_tui_kit::widgets::graph::{Graph, Unit, view_border_label};
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::text::{Line, Span};

use super::{Overview, Pane, cards, header, services};
use crate::model::{Live, Row};
use crate::screens::{findings, labels, raft_log, timeline};

/// The least height of the events without a frame, and with one.
const MIN_EVENTS_HEIGHT: u16 = 2;
const FRAMED_EVENTS_HEIGHT: u16 = 6;
/// A screen without frames puts the Raft log beside the events if it is this wide.
const MIN_WIDTH_FOR_BOTH: u16 = 110;
const MIN_GRAPH_HEIGHT: u16 = 4;
const MIN_GRAPH_WIDTH: u16 = 38;
/// The width that the events keep beside the findings, and the least width of the findings.
const EVENTS_WIDTH: u16 = 80;
const MIN_DOCTOR_WIDTH: u16 = 40;
/// The least scales of the graphs, so that a single write doesn't look like a spike.
const MIN_SCALE_WRITES: u64 = 20;
const MIN_SCALE_COMMIT_US: u64 = 10_000;

/// Cuts up to `height` rows off the top of `rest`.
fn take(rest: &mut Rect, height: impl TryInto<u16>) -> Rect {
    let top = Rect { height: height.try_into().unwrap_or(u16::MAX).min(rest.height), ..*rest };
    *rest = Rect { y: top.bottom(), height: rest.height - top.height, ..*rest };
    top
}

impl Overview {
    /// Draws the screen. Rows go to the nodes and a few events first, then to the Raft log, the roles, the cards
    /// and the graphs.
    pub(super) fn draw(&self, live: &Live, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let mut rest = area;
        let count = self.nodes.rows().len();
        let is_filtered = self.nodes.text_focus() || self.nodes.shown_count() < count;
        let table_height = count + 1 + usize::from(is_filtered);

        let mut header = header::lines(live, area.width, ctx);
        // A blank row must not take the place of a node, or of the doctor's count.
        let spare_rows = usize::from(area.height).saturating_sub(table_height + 1);
        while header.len() > spare_rows && header.last().is_some_and(|line| line.width() == 0) {
            header.pop();
        }
        header.truncate(usize::from(area.height.saturating_sub(3)));
        canvas.lines(take(&mut rest, header.len()), header);
        self.card_areas.take();
        self.events_area.take();
        self.doctor_area.take();

        // The Raft log and the timeline of roles are equally high. Plain mode has neither.
        let picture_height = timeline::height(live, ctx);
        let services = services::lines(live, area.width, ctx);
        let services_height = u16::try_from(services.len()).unwrap_or(0);
        let least_height = usize::from(services_height + MIN_EVENTS_HEIGHT + 1) + usize::from(picture_height.max(2));
        if usize::from(rest.height) < table_height + least_height {
            return self.draw_short(live, table_height, rest, canvas);
        }

        let below_cards = picture_height.saturating_mul(2).saturating_add(services_height + FRAMED_EVENTS_HEIGHT);
        let room = Rect { height: rest.height.saturating_sub(below_cards), ..rest };
        let areas = if ctx.plain || is_filtered { Vec::new() } else { cards::arrange(count, room) };
        if let Some(last) = areas.last() {
            take(&mut rest, last.bottom() - room.y);
            for (at, (row, area)) in self.nodes.shown().zip(&areas).enumerate() {
                cards::view(row, live, self.pane == Pane::Nodes && at == self.nodes.position(), *area, canvas);
            }
            self.card_areas.replace(self.nodes.shown().map(Row::key).zip(areas).collect());
        } else {
            self.nodes.view(take(&mut rest, table_height), canvas, self.pane == Pane::Nodes);
        }
        // Somebody who reads the events needs their rows more than the pictures.
        let is_reading = self.pane == Pane::Events && self.card_areas.borrow().is_empty();
        let picture_height = if is_reading { 0 } else { picture_height };
        let pictures = ((rest.height - services_height - MIN_EVENTS_HEIGHT - 1) / picture_height.max(1)).min(2);
        let is_framed = rest.height >= services_height + pictures * picture_height + FRAMED_EVENTS_HEIGHT;

        canvas.lines(take(&mut rest, services_height), services);
        if picture_height > 0 {
            let log = take(&mut rest, picture_height);
            raft_log::view(live, log, canvas);
            if !is_framed {
                let border = Rect { y: log.bottom() - 1, width: log.width.saturating_sub(1), ..log };
                view_border_label(doctor_count(live, ctx), border, canvas);
            }
        } else if !is_framed {
            canvas.line(take(&mut rest, 1), doctor_count(live, ctx));
        }
        if pictures > 1 {
            timeline::view(live, take(&mut rest, picture_height), canvas);
        }
        if !is_framed {
            return self.view_events(rest, canvas);
        }

        // Plain mode describes a graph in two lines of text.
        let graph_height = if ctx.plain { 3 } else { (rest.height * 4 / 9).max(MIN_GRAPH_HEIGHT) };
        if rest.height >= graph_height + FRAMED_EVENTS_HEIGHT && !is_reading {
            view_graphs(live, take(&mut rest, graph_height), canvas);
        }
        self.view_events_and_findings(live, rest, canvas);
    }

    /// Draws a screen that has no room for frames. The doctor's count keeps its row, however many nodes there are.
    fn draw_short(&self, live: &Live, table_height: usize, mut rest: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let has_nodes = self.pane == Pane::Nodes;
        let table_height = if has_nodes { table_height } else { 0 };
        let height = usize::from(rest.height);

        let facts = ctx.facts([doctor_count(live, ctx)].into_iter().chain(services::facts(live, ctx)), rest.width);
        let facts_height = facts.len().min(height.saturating_sub(table_height.max(MIN_EVENTS_HEIGHT.into()))).max(1);

        if has_nodes {
            self.nodes.view(take(&mut rest, table_height.min(height.saturating_sub(facts_height))), canvas, true);
        }
        canvas.lines(take(&mut rest, facts_height), facts);
        if has_nodes && !ctx.plain && rest.width >= MIN_WIDTH_FOR_BOTH && usize::from(rest.height) >= live.roles.len() {
            let [log, events] = Layout::horizontal([Constraint::Fill(1); 2]).areas(rest);
            raft_log::view_rows(live, log, canvas);
            rest = events;
        }
        self.view_events(rest, canvas);
    }

    fn view_events(&self, area: Rect, canvas: &mut Canvas<'_>) {
        self.events_area.set(area);
        self.events.view(area, canvas, self.pane == Pane::Events);
    }

    fn view_events_and_findings(&self, live: &Live, mut area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let summary = findings::summary(live, ctx);
        let labelled = doctor_count(live, ctx);
        let is_focused = self.pane == Pane::Events;
        let inner = if ctx.plain {
            canvas.line(take(&mut area, 1), labelled);
            area
        } else if area.width < EVENTS_WIDTH + MIN_DOCTOR_WIDTH {
            let inner = canvas.pane(area, "events", is_focused);
            view_border_label(labelled, Rect { y: area.y, ..inner }, canvas);
            inner
        } else {
            let events = Rect { width: EVENTS_WIDTH.max(area.width / 2), ..area };
            let doctor = Rect { x: events.right(), width: area.width - events.width, ..area };
            self.doctor_area.set(doctor);
            let inner = canvas.text_pane(doctor, "doctor", false);
            view_border_label(summary.into(), Rect { y: area.y, ..inner }, canvas);
            let lines = findings::lines(live, false, inner.width, ctx);
            canvas.scroll_markers(inner, false, lines.len() > inner.height.into());
            canvas.lines(inner, lines);
            canvas.pane(events, "events", is_focused)
        };
        self.view_events(inner, canvas);
    }
}

fn doctor_count(live: &Live, ctx: &RenderContext) -> Line<'static> {
    Line::from(vec![Span::raw("doctor: "), findings::summary(live, ctx)])
}

/// Draws as many graphs as fit side by side.
fn view_graphs(live: &Live, area: Rect, canvas: &mut Canvas<'_>) {
    let latency = |title, series, min_scale| Graph { title, series, unit: Unit::Microseconds, min_scale };
    let mut graphs = vec![
        Graph { title: "writes", series: live.writes.per_second(), unit: Unit::PerSecond, min_scale: MIN_SCALE_WRITES },
        latency("commit time", &live.commits, MIN_SCALE_COMMIT_US),
        latency("leader ping", &live.leader_round_trips, labels::MIN_SCALE_ROUND_TRIP_US),
    ];
    graphs.truncate(usize::from(area.width / MIN_GRAPH_WIDTH).max(1));
    // Text without a frame needs a margin.
    let spacing = if canvas.ctx.plain { 2 } else { 0 };
    let areas = Layout::horizontal(vec![Constraint::Fill(1); graphs.len()]).spacing(spacing).split(area);
    for (graph, area) in graphs.iter().zip(areas.iter()) {
        graph.view(*area, canvas);
    }
}
