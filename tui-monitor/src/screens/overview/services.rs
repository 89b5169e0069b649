//! The line below the nodes, with the last backup and the autograder's queue.

use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::text;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use crate::doctor::Level;
use crate::model::Live;
use crate::screens::findings;

/// In a narrower terminal, each fact has its own line. The text doesn't decide that, so that nothing moves.
const MIN_SHARED_WIDTH: u16 = 76;

/// Returns the last backup and the autograder's queue.
pub fn facts(live: &Live, ctx: &RenderContext) -> [Line<'static>; 2] {
    let fact = |name: &'static str, value: String, check: &str| {
        Line::from(vec![Span::styled(name, ctx.theme.dim), Span::styled(value, style(live, check, ctx))])
    };
    let backup = fact("Last backup: ", last_backup(live, ctx.now_ms), "backups");
    [backup, fact("Autograder queue: ", live.queue.label(), "runners")]
}

/// Lays out the two facts below the nodes' cards.
pub fn lines(live: &Live, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let [mut backup, queue] = facts(live, ctx).map(|mut fact| {
        fact.spans.insert(0, Span::raw(" "));
        fact
    });

    if width < MIN_SHARED_WIDTH {
        return vec![backup, queue];
    }

    let width = usize::from(width);
    let queue_column = (width / 2).min(width.saturating_sub(queue.width()));
    let gap = queue_column.saturating_sub(backup.width()).max(1);
    backup.push_span(" ".repeat(gap));
    backup.spans.extend(queue.spans);
    vec![backup]
}

/// Describes the newest backup of any node. An unreachable node counts with what it last reported.
fn last_backup(live: &Live, now_ms: i64) -> String {
    let reports: Vec<_> = live.cluster.nodes.values().filter_map(|node| node.status.maintenance.as_ref()).collect();
    match reports.iter().filter_map(|report| report.last_backup_at_ms).max() {
        Some(at_ms) => match (now_ms - at_ms) / 60_000 {
            ..=0 => "just now".into(),
            minutes => format!("{} ago", text::span(minutes.unsigned_abs() * 60)),
        },
        None if reports.is_empty() => "unknown".into(),
        None => "none".into(),
    }
}

/// Returns the colour of the worst finding of one of `doctor`'s checks.
fn style(live: &Live, check: &str, ctx: &RenderContext) -> Style {
    let has =
        |level: &Level| live.findings.iter().flatten().flatten().any(|it| it.check == check && it.level == *level);
    [Level::Problem, Level::Warning].into_iter().find(has).map_or(ctx.theme.text, |level| findings::style(level, ctx))
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::MaintenanceStatus;

    use super::*;
    use crate::testing::{START_MS, healthy_model};

    #[test]
    fn shows_the_newest_backup_of_any_node() {
        let mut live = healthy_model().live().clone();
        assert_eq!(last_backup(&live, START_MS), "unknown", "older nodes don't report backups");

        let mut report = |node: u64, hours_ago: Option<i64>| {
            let last_backup_at_ms = hours_ago.map(|hours| START_MS - hours * 3_600_000);
            live.cluster.nodes.get_mut(&node).unwrap().status.maintenance =
                Some(MaintenanceStatus { last_backup_at_ms, ..Default::default() });
            last_backup(&live, START_MS)
        };
        assert_eq!(report(1, None), "none");
        assert_eq!(report(2, Some(3)), "3 hours ago");
        assert_eq!(report(3, Some(27)), "3 hours ago");
    }
}
