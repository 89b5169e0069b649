//! The detail screen for one node: its own status, its warnings, how other nodes see it, and its events.

use lectern_client::cluster::NodeState;
use lectern_proto::v1::NodeStatus;
use lectern_tui_kit::action::{Action, BACK, CLUSTER, Scope};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Cx, Event, Screen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::graph::{Graph, Unit};
use lectern_tui_kit::widgets::scroll::Scroll;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::labels;
use super::orders::{self, CommandFlow, MEMBERSHIP};
use crate::actions::{HOLD, NEXT_NODE, ONE_NODE, PREVIOUS_NODE, SCROLL};
use crate::effects::Monitor;
use crate::members::membership_label;
use crate::model::{Live, Model, Row};
use crate::orders::sentence;

pub const SCOPE: Scope = Scope { name: "node", title: "One node", groups: &[&ONE_NODE, &MEMBERSHIP, &SCROLL] };

/// The width of the label before each of the node's details.
const LABEL_WIDTH: usize = 14;
/// The minimum screen width for showing the node's details in two columns.
const MIN_TWO_COLUMN_WIDTH: u16 = 72;
const MAX_EVENTS: usize = 50;
/// The height of the round-trip chart, in lines.
const CHART_HEIGHT: u16 = 5;
const MIN_HEIGHT_FOR_CHART: u16 = 24;

pub struct NodeScreen {
    /// The [`Row::key`] of the displayed node.
    key: String,
    scroll: Scroll,
    orders: CommandFlow,
}

impl NodeScreen {
    pub fn new(key: String) -> Self {
        Self { key, scroll: Scroll::default(), orders: CommandFlow::default() }
    }

    /// Returns the node's number, or `None` if its address has never responded.
    fn number(&self, model: &Model) -> Option<u64> {
        model.shown().row(&self.key)?.number
    }

    fn switch_node(&mut self, step: isize, model: &Model) {
        let rows = model.shown().rows();
        let at = rows.iter().position(|row| row.key() == self.key).unwrap_or(0);
        let count = isize::try_from(rows.len()).unwrap_or(isize::MAX);
        if count > 0 {
            let next = (isize::try_from(at).unwrap_or(0) + step).rem_euclid(count);
            self.key = rows[usize::try_from(next).unwrap_or(0)].key();
            self.scroll.to_start();
        }
    }
}

impl Screen<Monitor> for NodeScreen {
    fn about(&self, model: &Model) -> About {
        let title = model.shown().row(&self.key).map_or_else(|| format!("node {}", self.key), |row| row.name());
        About::new(&SCOPE, title)
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        match *action {
            CLUSTER => Some(format!("Press {BACK} to see the cluster.")),
            NEXT_NODE | PREVIOUS_NODE if model.shown().rows().len() < 2 => Some("There is no other node.".into()),
            _ => orders::disabled(action, self.number(model), model),
        }
    }

    fn on(&mut self, event: Event<'_, Monitor>, cx: &mut Cx<'_, Monitor>) {
        match event {
            Event::Confirmed(request) => {
                self.orders.confirmed(request, cx);
            }
            Event::Received(request, heard) => {
                self.orders.heard(request, heard, cx);
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Monitor>) -> bool {
        match *action {
            HOLD => cx.model.toggle_pause(cx.now_ms),
            NEXT_NODE => self.switch_node(1, cx.model),
            PREVIOUS_NODE => self.switch_node(-1, cx.model),
            _ => match (orders::command_of(action), self.number(cx.model)) {
                (Some(command), Some(node)) => self.orders.begin(command, node, cx),
                _ => return self.scroll.act(action),
            },
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.scroll)
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = RenderContext { now_ms: model.shown_at(canvas.ctx.now_ms), ..canvas.ctx.clone() };
        let live = model.shown();
        let trips = live.row(&self.key).and_then(|row| live.round_trips.get(&row.number?));
        let chart = if trips.is_some() && area.height >= MIN_HEIGHT_FOR_CHART { CHART_HEIGHT } else { 0 };
        let text = Rect { height: area.height - chart, ..area };
        let lines = lines(model, &self.key, area.width, &ctx);
        self.scroll.view(lines.len(), |at| lines[at].clone(), text, canvas);
        if let Some(trips) = trips.filter(|_| chart > 0) {
            let min_scale = labels::MIN_SCALE_ROUND_TRIP_US;
            let graph = Graph { title: "round trip", series: trips, unit: Unit::Microseconds, min_scale };
            graph.view(Rect { y: text.bottom(), height: chart, ..area }, canvas);
        }
    }
}

/// Renders the node's details as lines of `width` columns.
fn lines(model: &Model, key: &str, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let live = model.shown();
    let Some(row) = live.row(key) else {
        let events = live.events.newest_first().filter(|event| event.node_id.to_string() == key).take(MAX_EVENTS);
        let gone = Line::styled("This node left the cluster.", ctx.theme.warn);
        return std::iter::once(gone).chain(events.map(|event| labels::event(event, ctx))).collect();
    };
    let mut lines: Vec<Line<'static>> = Vec::new();
    let (sentence, style) = headline(&row, ctx);
    lines.extend(text::wrapped(&sentence, width, style));
    if let Some(notice) = row.status.as_ref().map(|status| status.notice.clone()).filter(|_| row.reachable)
        && !notice.is_empty()
    {
        lines.extend(text::wrapped(&format!("Warning: {notice}"), width, ctx.theme.warn));
    }
    if let Some(member) = row.member.as_ref().filter(|member| !live.next_step(member).is_empty()) {
        let style = if member.degraded { ctx.theme.bad } else { ctx.theme.info };
        let next = live.next_step_with_state(member);
        lines.extend(text::wrapped(&next_change_sentence(&next), width, style));
    }
    lines.extend(transfers(&row, ctx));
    lines.push(Line::default());
    lines.extend(in_columns(facts(&row, ctx), width, ctx));
    lines.push(Line::default());
    lines.extend(warnings(model, &row, width, ctx));
    lines.extend(peer_views(live, &row, ctx));
    lines.push(Line::default());
    let events = live.events.newest_first().filter(|event| Some(event.node_id) == row.number).take(MAX_EVENTS);
    let events: Vec<Line<'static>> = events.map(|event| labels::event(event, ctx)).collect();
    lines.push(if events.is_empty() {
        Line::styled("No events in the last week.", ctx.theme.dim)
    } else {
        Line::styled("Events", ctx.theme.title)
    });
    lines.extend(events);
    lines
}

/// Turns the leader's description of a member's next change into a sentence. The description is either an action or a
/// state such as `offline 1:12`, `ready to vote` or `is behind`.
fn next_change_sentence(description: &str) -> String {
    let subject = match description.split(' ').next() {
        Some("offline" | "ready") => "It is",
        Some("is" | "can") => "It",
        _ => "Next: it",
    };
    format!("{subject} {description}")
}

fn headline(row: &Row, ctx: &RenderContext) -> (String, ratatui::style::Style) {
    let name = row.name();
    let theme = ctx.theme;
    match (&row.problem, row.term) {
        (Some(problem), _) => {
            let seen = match row.answered_at_ms {
                Some(_) => format!("Last seen: {}", labels::answered(row, ctx.now_ms)),
                None => "Not seen since the monitor started".into(),
            };
            let message = format!("{name} is unreachable: {problem}. {seen}");
            (sentence(&message), theme.bad)
        }
        (None, Some(term)) if row.is_leader => {
            (sentence(&format!("{name} is the leader in term {term}")), theme.accent)
        }
        (None, Some(term)) if !row.state.is_up() || row.state == NodeState::Waiting => {
            let style = if row.state.is_impaired() { theme.bad } else { theme.warn };
            (sentence(&format!("{name} is {} in term {term}", row.role)), style)
        }
        (None, Some(term)) => (sentence(&format!("{name} is a {} in term {term}", row.role)), theme.text),
        (None, None) => (format!("Connecting to {name} …"), theme.dim),
    }
}

type Fact = (&'static str, Line<'static>);

fn facts(row: &Row, ctx: &RenderContext) -> Vec<Fact> {
    let mut facts: Vec<Fact> = vec![("address", Line::raw(row.address.clone()))];
    if let Some(member) = &row.member {
        facts.push(("membership", Line::raw(membership_label(member))));
    }
    let Some(status) = &row.status else { return facts };
    facts.push(("peer address", Line::raw(status.peer_address.clone())));
    facts.push(("version", Line::raw(status.version.clone())));
    facts.push(("up for", Line::raw(text::span(status.uptime_seconds))));
    if let Some(load) = status.load.filter(|_| row.reachable) {
        let errors = format!("{}/s, {} since the start", labels::rate(load.errors_per_second), load.errors_total);
        facts.push(("CPU", Line::raw(format!("{:.0}% of a core", load.cpu_percent))));
        facts.push(("calls", Line::raw(format!("{}/s", labels::rate(load.calls_per_second)))));
        facts.push(("errors", Line::styled(errors, labels::errors_style(load.errors_per_second, ctx))));
        facts.push(("clients", Line::raw(load.clients.to_string())));
    }
    facts.push(("committed", Line::raw(status.commit_index.to_string())));
    facts.push(("applied", Line::raw(status.applied_index.to_string())));
    facts.push(("behind", labels::lag(row.behind.unwrap_or(0), ctx)));
    facts.push(("log entries", Line::raw(format!("{} to {}", status.first_index, status.last_index))));
    facts.push(("memory", Line::raw(text::size(status.resident_bytes))));
    facts.push(("disk free", disk(status, ctx)));
    if status.log_bytes + status.state_bytes > 0 {
        // Both sizes count only flushed files. Recent log entries are durable too, but in RocksDB's write-ahead log.
        facts.push(("log on disk", Line::raw(format!("{} plus the WAL", text::size(status.log_bytes)))));
        facts.push(("state on disk", Line::raw(text::size(status.state_bytes))));
    }
    if let Some(scrub) = &status.scrub {
        facts.push(("disk check", Line::raw(labels::scrub(scrub, ctx.now_ms))));
    }
    if let Some(purge) = &status.purge {
        facts.push(("disk purge", Line::raw(labels::purge(purge, ctx.now_ms))));
    }
    let measures = [
        ("commit", status.commit_latency_p50_us, status.commit_latency_p99_us),
        ("log sync", status.log_sync_p50_us, status.log_sync_p99_us),
    ];
    for (name, p50, p99) in measures {
        let latencies = labels::percentiles(p50, p99);
        facts.push((name, latencies.map_or_else(|| Line::styled(ctx.glyphs.dash, ctx.theme.dim), Line::raw)));
    }
    facts.push(("elections", Line::raw(format!("{} started by this node", status.elections_total))));
    let clock = status.clock_offset_seconds.map_or_else(
        || Line::styled("not known", ctx.theme.dim),
        |seconds| {
            let style = if labels::clock_is_off(seconds) { ctx.theme.bad } else { ctx.theme.text };
            Line::styled(format!("{} from the median", labels::clock(seconds)), style)
        },
    );
    facts.push(("clock", clock));
    facts.push(("answered", Line::raw(labels::answered(row, ctx.now_ms))));
    facts
}

/// Formats the free and total disk space, highlighted if space is low.
fn disk(status: &NodeStatus, ctx: &RenderContext) -> Line<'static> {
    let (free, total) = (status.disk_free_bytes, status.disk_total_bytes);
    let style = match total {
        0 => ctx.theme.text,
        total if free < status.disk_reserve_bytes.max(total / 20) => ctx.theme.bad,
        total if free < total / 10 => ctx.theme.warn,
        _ => ctx.theme.text,
    };
    Line::styled(format!("{} of {}", text::size(free), text::size(total)), style)
}

/// Lays out facts in two columns if the screen is wide enough. A fact that is too long for one column gets a full line.
fn in_columns(facts: Vec<Fact>, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let half = usize::from(width) / 2;
    let needs_full_line =
        |(_, value): &Fact| width < MIN_TWO_COLUMN_WIDTH || ctx.plain || LABEL_WIDTH + value.width() >= half;
    let (full_line, mut pairs): (Vec<Fact>, Vec<Fact>) = facts.into_iter().partition(needs_full_line);
    let mut right = pairs.split_off(pairs.len().div_ceil(2)).into_iter();
    let beside = |fact| {
        let mut line = fact_line(fact, ctx);
        if let Some(other) = right.next() {
            line.spans.push(Span::raw(" ".repeat(half.saturating_sub(line.width()))));
            line.spans.extend(fact_line(other, ctx).spans);
        }
        line
    };
    full_line.into_iter().map(|fact| fact_line(fact, ctx)).chain(pairs.into_iter().map(beside)).collect()
}

fn fact_line((name, value): Fact, ctx: &RenderContext) -> Line<'static> {
    let mut spans = vec![Span::styled(text::pad(name, LABEL_WIDTH, ""), ctx.theme.dim)];
    let style = value.style;
    spans.extend(value.spans.into_iter().map(|span| Span::styled(span.content, style.patch(span.style))));
    Line::from(spans)
}

/// Describes the snapshots that the node is sending or receiving.
fn transfers(row: &Row, ctx: &RenderContext) -> Vec<Line<'static>> {
    let snapshots = row.status.iter().filter(|_| row.reachable).flat_map(|status| &status.snapshots);
    let lines = snapshots.flat_map(|transfer| {
        let saved = labels::snapshot_saved(transfer).map(|saved| format!("   {saved}"));
        [format!("It {}", labels::snapshot(transfer))].into_iter().chain(saved)
    });
    lines.map(|line| Line::styled(line, ctx.theme.info)).collect()
}

/// Lists the last warnings in the node's log, newest first.
fn warnings(model: &Model, row: &Row, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    if model.operator().is_none() {
        return vec![Line::styled("Only operators see a node's warnings.", ctx.theme.dim)];
    }
    let Some(number) = row.number.filter(|_| row.status.is_some()) else { return Vec::new() };

    let mut lines = vec![Line::styled("Last warnings", ctx.theme.title)];
    for warning in model.shown().warnings(number) {
        let message = format!("{}  {}", ctx.time_of_day(warning.at_ms), text::clean(&warning.text));
        lines.extend(text::wrapped(&message, width, ctx.theme.warn));
    }
    if lines.len() == 1 {
        return vec![Line::styled("No warnings since the node started.", ctx.theme.dim)];
    }
    lines
}

/// Describes how each of the other nodes sees this node.
fn peer_views(live: &Live, row: &Row, ctx: &RenderContext) -> Vec<Line<'static>> {
    let seen = row.number.map_or_default(|number| live.seen_by(number));
    if seen.is_empty() {
        return Vec::new();
    }
    let mut lines = vec![Line::default(), Line::styled("Seen by other nodes", ctx.theme.title)];
    for (other, status) in seen {
        let contact = match status.last_contact_ms {
            Some(0..2_000) => "connected".to_owned(),
            Some(ms) => format!("last contact {} ago", text::span(ms / 1000)),
            None => "no contact".to_owned(),
        };
        let progress = if live.cluster.leader == Some(other) && status.match_index > 0 {
            format!(", replicated up to entry {}", status.match_index)
        } else {
            String::new()
        };
        let style = if status.reachable { ctx.theme.text } else { ctx.theme.warn };
        lines.push(Line::styled(format!("node {other}: {contact}{progress}"), style));
    }
    lines
}
