//! Text formatting and styles for metrics and events, shared by both screens.

use lectern_proto::v1::{ClusterEvent, MemberStanding, PurgeStatus, ScrubStatus, SnapshotTransfer};
use lectern_tui_kit::cluster::{events, health_style};
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::text;
pub use lectern_tui_kit::widgets::graph::latency;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use crate::model::{Live, Row};

/// The minimum scale of the round-trip charts, in microseconds, so that short round trips don't look like spikes.
pub const MIN_SCALE_ROUND_TRIP_US: u64 = 10_000;

/// A response more recent than this is shown as "a moment ago".
const RECENT_MS: i64 = 3_000;
/// Clock offsets of at least this size are highlighted, because deadlines depend on the nodes' clocks.
const CLOCK_WARNING_SECONDS: f64 = 0.5;

/// Summarizes the cluster's health in one line, with a matching style.
pub fn headline(live: &Live, ctx: &RenderContext) -> (String, Style) {
    let theme = ctx.theme;
    let health = &live.health;
    if !live.any_polled() || (!health.is_offline() && !live.is_complete) {
        return ("Connecting …".into(), theme.dim);
    }
    if health.is_offline() {
        let why = live.first_problem().map(|(address, problem)| format!("{address}: {problem}"));
        return (format!("No node is reachable ({}). Retrying.", why.unwrap_or_default()), theme.bad);
    }

    let summary = health.summary("node");
    let headline = match health.leader {
        Some(leader) if health.commits() => format!("{summary} Leader: node {leader}."),
        _ => summary,
    };
    (headline, health_style(health, ctx))
}

/// Returns the warning for a node that responds but is no longer a cluster member.
pub fn non_member_warning(number: u64, address: &str) -> String {
    let address = text::clean(address);
    format!("Node {number} ({address}) is up but is not a member: it was removed, or left out of a recovery.")
}

/// The notice shown while a change of voters is in progress (Raft joint consensus).
pub const JOINT_CONSENSUS_NOTICE: &str = "Old and new voters both count until the membership change is complete.";

/// Returns a node's styled role label, adding its membership state where relevant, as in `follower, drained`.
pub fn role(row: &Row, ctx: &RenderContext) -> Span<'static> {
    let theme = ctx.theme;
    let style = match row.role {
        "unreachable" => theme.bad,
        _ if row.state.is_impaired() => theme.bad,
        "candidate" | "waiting" => theme.warn,
        _ if row.state.is_held_by_upgrade() => theme.warn,
        _ if row.is_leader => theme.accent,
        _ => theme.text,
    };
    Span::styled(role_label(row), style)
}

fn role_label(row: &Row) -> String {
    let Some(member) = &row.member else { return row.role.into() };
    let role = match (row.role, member.standing()) {
        (_, MemberStanding::Joining) => return "joining".into(),
        ("unreachable", MemberStanding::Learner) if !member.drained => return "learner, down".into(),
        ("unreachable", MemberStanding::Learner) => "learner",
        (role, _) => role,
    };
    match member.standing() {
        MemberStanding::Leaving => format!("{role}, leaving"),
        _ if member.drained => format!("{role}, drained"),
        _ => role.into(),
    }
}

/// Formats the time since a node last responded, such as `now`, `12 seconds ago` or `never`.
pub fn answered(row: &Row, now_ms: i64) -> String {
    match row.answered_at_ms {
        _ if row.reachable => "now".into(),
        Some(at_ms) if now_ms - at_ms < RECENT_MS => "a moment ago".into(),
        Some(at_ms) => ago(at_ms, now_ms),
        None => "never".into(),
    }
}

/// Formats an age such as `13 minutes ago`. Keeps only the largest unit, so that the text fits a table column.
pub fn ago(at_ms: i64, now_ms: i64) -> String {
    let span = text::span(u64::try_from(now_ms.saturating_sub(at_ms) / 1000).unwrap_or(0));
    format!("{} ago", span.split(' ').take(2).collect::<Vec<_>>().join(" "))
}

/// Formats the median and 99th percentile latencies, such as `3.1 ms, p99 8.0 ms`. Returns `None` if the median is
/// unknown.
pub fn percentiles(p50_us: Option<u64>, p99_us: Option<u64>) -> Option<String> {
    let median = latency(p50_us?);
    Some(p99_us.map_or(median.clone(), |p99| format!("{median}, p99 {}", latency(p99))))
}

/// Describes a snapshot transfer, such as `is sending node 3 a snapshot: 12.0 MiB of 40.0 MiB (30%), 4 s left`.
pub fn snapshot(transfer: &SnapshotTransfer) -> String {
    let (done, total) = (transfer.bytes_done, transfer.bytes_total);
    let other = transfer.node_id;
    let action = if transfer.sending {
        format!("is sending node {other} a snapshot")
    } else {
        format!("is receiving a snapshot from node {other}")
    };
    let left = match transfer.bytes_per_second {
        0 => String::new(),
        rate => format!(", {} s left", total.saturating_sub(done).div_ceil(rate)),
    };
    format!("{action}: {} of {} ({}){left}", text::size(done), text::size(total), percent_sent(transfer))
}

/// Formats how much of a snapshot has been sent, such as `30%`.
pub fn percent_sent(transfer: &SnapshotTransfer) -> String {
    format!("{}%", u128::from(transfer.bytes_done) * 100 / u128::from(transfer.bytes_total.max(1)))
}

/// Describes how much of a snapshot the receiver already had, and how often the transfer was resumed. For example: `1.2
/// GiB were there already; interrupted and resumed 2 times`. Returns `None` if both numbers are zero.
pub fn snapshot_saved(transfer: &SnapshotTransfer) -> Option<String> {
    let saved = (transfer.bytes_saved > 0).then(|| format!("{} were there already", text::size(transfer.bytes_saved)));
    let resumed =
        (transfer.resumed > 0).then(|| format!("interrupted and resumed {}", text::count(transfer.resumed, "time")));
    let parts: Vec<String> = saved.into_iter().chain(resumed).collect();
    (!parts.is_empty()).then(|| parts.join("; "))
}

/// Describes the progress of the scan for disk corruption, such as `all good 3 hours ago` or
/// `42%; all good 8 days ago`.
pub fn scrub(scrub: &ScrubStatus, now_ms: i64) -> String {
    let done = u128::from(scrub.bytes_done) * 100 / u128::from(scrub.bytes_total.max(1));
    let running = scrub.running.then(|| format!("{done}%"));
    let finished = scrub.finished_at_ms.map(|at_ms| format!("all good {}", ago(at_ms, now_ms)));
    let parts: Vec<String> = running.into_iter().chain(finished).collect();
    if parts.is_empty() { "not yet".into() } else { parts.join("; ") }
}

/// Returns the current step of a purge, or when the last one finished.
pub fn purge(purge: &PurgeStatus, now_ms: i64) -> String {
    match purge.finished_at_ms {
        Some(at_ms) if purge.step.is_empty() => format!("done {}", ago(at_ms, now_ms)),
        _ => lectern_frontend::text::clean(&purge.step),
    }
}

/// Formats a rate, with a decimal if it is small.
pub fn rate(per_second: f64) -> String {
    let decimals = usize::from(per_second > 0.0 && per_second < 10.0);
    format!("{per_second:.decimals$}")
}

/// Returns the style of a node's rate of errors.
pub fn errors_style(per_second: f64, ctx: &RenderContext) -> Style {
    if per_second > 0.0 { ctx.theme.bad } else { ctx.theme.text }
}

/// Formats a clock's offset from the median of the cluster's clocks, such as `0 ms`, `+3 ms` or `-1.25 s`.
pub fn clock(seconds: f64) -> String {
    if seconds.abs() < 0.0005 {
        "0 ms".into()
    } else if seconds.abs() < 1.0 {
        format!("{:+.0} ms", seconds * 1000.0)
    } else {
        format!("{seconds:+.2} s")
    }
}

/// Returns true if a clock offset is large enough to highlight.
pub fn clock_is_off(seconds: f64) -> bool {
    seconds.abs() >= CLOCK_WARNING_SECONDS
}

/// Renders the number of entries that a node is behind, with a bar on a logarithmic scale.
pub fn lag(behind: u64, ctx: &RenderContext) -> Line<'static> {
    /// The bar fills one cell for each threshold reached.
    const STEPS: [u64; 5] = [1, 10, 100, 1_000, 10_000];
    let theme = ctx.theme;
    let style = match behind {
        0..100 => theme.text,
        100..1_000 => theme.warn,
        _ => theme.bad,
    };
    let filled = STEPS.iter().filter(|step| behind >= **step).count();
    let bar = format!("{}{}", ctx.glyphs.full.repeat(filled), ctx.glyphs.empty.repeat(STEPS.len() - filled));
    if ctx.plain {
        return Line::styled(behind.to_string(), style);
    }
    Line::from(vec![
        Span::styled(bar, if filled == 0 { theme.dim } else { style }),
        Span::styled(format!(" {behind}"), style),
    ])
}

/// Renders an event as a line with its time and description.
pub fn event(event: &ClusterEvent, ctx: &RenderContext) -> Line<'static> {
    let style = event_style(event, ctx);
    Line::from(vec![
        Span::styled(ctx.time_of_day(event.at_ms), ctx.theme.dim),
        Span::raw("  "),
        Span::styled(events::describe(event, "Node"), style),
    ])
}

pub fn event_style(event: &ClusterEvent, ctx: &RenderContext) -> Style {
    match events::tone(event) {
        Tone::Good => ctx.theme.good,
        Tone::Bad => ctx.theme.bad,
        Tone::Plain => ctx.theme.text,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_snapshot_and_scrub_progress() {
        let transfer = SnapshotTransfer { bytes_done: 1 << 20, bytes_total: 5 << 20, ..SnapshotTransfer::default() };
        assert!(!snapshot(&transfer).contains("left"), "no time estimate without a transfer rate");
        assert_eq!(snapshot_saved(&transfer), None);
        let transfer = SnapshotTransfer { bytes_per_second: 1 << 20, bytes_saved: 1 << 30, resumed: 1, ..transfer };
        assert!(snapshot(&transfer).ends_with("1.0 MiB of 5.0 MiB (20%), 4 s left"), "{}", snapshot(&transfer));
        assert_eq!(snapshot_saved(&transfer).unwrap(), "1.0 GiB were there already; interrupted and resumed 1 time");

        let never = ScrubStatus::default();
        assert_eq!(scrub(&never, 0), "not yet");
        let running = ScrubStatus { running: true, bytes_done: 21, bytes_total: 50, ..never };
        assert_eq!(scrub(&running, 0), "42%");
        let again = ScrubStatus { finished_at_ms: Some(5_000), ..running };
        assert_eq!(scrub(&again, 3_635_000), "42%; all good 1 hour ago");
    }

    #[test]
    fn formats_durations_in_suitable_units() {
        assert_eq!(latency(40), "0.0 ms");
        assert_eq!(latency(470), "0.4 ms");
        assert_eq!(latency(12_900), "12 ms");
        assert_eq!(latency(1_540_000), "1.5 s");
        assert_eq!(clock(0.003), "+3 ms");
        assert_eq!((clock(-0.0003), clock(-0.0006)), ("0 ms".to_owned(), "-1 ms".to_owned()));
        assert_eq!(clock(-1.25), "-1.25 s");
    }

    #[test]
    fn shows_date_if_timestamp_is_not_today() {
        let mut ctx = RenderContext::new(lectern_tui_kit::theme::ThemeName::Mono, false);
        ctx.now_ms = crate::testing::START_MS;
        assert_eq!(ctx.time_of_day(ctx.now_ms), "23:59:00");
        assert_eq!(ctx.time_of_day(ctx.now_ms - 86_400_000), "30 Nov 23:59");
    }
}
