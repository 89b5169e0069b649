//! The home screen's view of the next seven days.

use jiff::Timestamp;
use jiff::civil::Date;
use lectern_frontend::features::courses::home::deadline;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::task::{Task, Urgency};
use crate::ui::labels;

const DAYS: u16 = 7;
/// The week is shown only if the home screen has at least this width and height.
const MIN_SIZE: (u16, u16) = (56, 18);
/// The minimum height of the home screen for several tasks per day, with a blank row above and below.
const MIN_ROOMY_HEIGHT: u16 = 23;
const MAX_TASKS_PER_DAY: usize = 3;
/// The width of a heading such as `Wed 30`, with a space after it.
const MIN_DAY_WIDTH: u16 = 7;

fn date(ms: i64, ctx: &RenderContext) -> Option<Date> {
    Some(ctx.zone.to_datetime(Timestamp::from_millisecond(ms).ok()?).date())
}

/// Returns today and the next six days in the user's time zone, each with its tasks. Open tasks come first.
fn days<'a>(tasks: &'a [Task], ctx: &RenderContext) -> Vec<(Date, Vec<&'a Task>)> {
    let days = std::iter::successors(date(ctx.now_ms, ctx), |day| day.tomorrow().ok()).take(DAYS.into());
    let due_on = |day: Date| {
        tasks.iter().filter(|task| deadline(&task.item).and_then(|at| date(at, ctx)) == Some(day)).collect()
    };
    days.map(|day| (day, due_on(day))).collect()
}

fn entry(task: &Task, ctx: &RenderContext) -> Line<'static> {
    let (theme, title) = (ctx.theme, task.item.title.clone());
    match task.urgency(ctx.now_ms) {
        Urgency::Done => Line::styled(format!("◇ {title}"), theme.dim),
        _ if task.is_failing() => Line::from(vec![Span::styled("✗ ", theme.bad), Span::raw(title)]),
        _ => {
            Line::from(vec![Span::styled("◆ ", labels::due_style(deadline(&task.item), false, ctx)), Span::raw(title)])
        }
    }
}

/// Returns the widths of a day with tasks and of a free day. Free days shrink, so that a day with tasks can have the
/// `wanted` width.
fn day_widths(width: u16, busy_days: u16, wanted: u16) -> (u16, u16) {
    let free_days = DAYS - busy_days;
    let widest = width.saturating_sub(free_days * MIN_DAY_WIDTH) / busy_days.max(1);
    let busy = wanted.min(widest).max(width / DAYS);
    (busy, (width - busy * busy_days) / free_days.max(1))
}

/// Draws the week at the top of `area` if there is space, and returns the area below it.
pub fn view(tasks: &[Task], area: Rect, canvas: &mut Canvas<'_>) -> Rect {
    let (ctx, days) = (canvas.ctx, days(tasks, canvas.ctx));
    if area.width < MIN_SIZE.0 || area.height < MIN_SIZE.1 || tasks.is_empty() {
        return area;
    }
    let below = |rows: u16| Rect { y: area.y + rows, height: area.height - rows, ..area };
    if ctx.plain {
        let busy = days.iter().filter(|(_, tasks)| !tasks.is_empty());
        let counts: Vec<String> =
            busy.map(|(day, tasks)| format!("{} on {}", tasks.len(), day.strftime("%A"))).collect();
        let counts = if counts.is_empty() { "nothing".into() } else { counts.join(", ") };
        canvas.line(area, format!("Due this week: {counts}."));
        return below(1);
    }
    let is_roomy = area.height >= MIN_ROOMY_HEIGHT;
    let busiest = days.iter().map(|(_, tasks)| tasks.len()).max().unwrap_or(0);
    let rows = if is_roomy { busiest.clamp(1, MAX_TASKS_PER_DAY) } else { 1 };
    let height = u16::try_from(rows).unwrap_or(1) + 1;
    let margin = u16::from(is_roomy);
    let inner = Rect { y: area.y + margin, height, ..area };

    let busy_days = days.iter().map(|(_, tasks)| u16::from(!tasks.is_empty())).sum();
    let longest = days.iter().flat_map(|(_, tasks)| tasks).map(|task| entry(task, ctx).width()).max().unwrap_or(0);
    let (busy_width, free_width) =
        day_widths(inner.width - 1, busy_days, u16::try_from(longest + 2).unwrap_or(u16::MAX));

    let mut x = inner.x + 1;
    for (index, (day, tasks)) in (0..DAYS).zip(&days) {
        let (name, style) = match index {
            0 => ("Today".to_owned(), ctx.theme.accent),
            _ => (day.strftime("%a %-d").to_string(), if tasks.is_empty() { ctx.theme.dim } else { ctx.theme.title }),
        };
        let mut heading = Line::styled(name, style);
        if tasks.len() > rows {
            heading.push_span(Span::styled(format!(" ({})", tasks.len()), ctx.theme.info));
        }
        let mut lines = vec![heading];
        lines.extend(tasks.iter().take(rows).map(|task| entry(task, ctx)));
        lines.extend(tasks.is_empty().then(|| Line::styled(ctx.glyphs.separator, ctx.theme.dim)));

        let width = if tasks.is_empty() { free_width } else { busy_width };
        canvas.lines(Rect { x, width: width - 1, ..inner }, lines);
        x += width;
    }
    below(height + 2 * margin)
}

/// Returns the next quarter hour, when the week may need redrawing. The week changes at local midnight, which falls on
/// a quarter hour in every time zone.
pub fn changes_at(now_ms: i64) -> i64 {
    const QUARTER_HOUR_MS: i64 = 900_000;
    now_ms - now_ms.rem_euclid(QUARTER_HOUR_MS) + QUARTER_HOUR_MS
}

#[cfg(test)]
mod tests {
    use jiff::tz::{TimeZone, offset};
    use lectern_proto::v1;
    use lectern_tui_kit::theme::ThemeName;

    use super::*;

    #[test]
    fn free_days_make_room_for_titles() {
        assert_eq!(day_widths(77, 0, 2), (11, 11));
        assert_eq!(day_widths(77, 1, 17), (17, 10));
        assert_eq!(day_widths(77, 2, 40), (21, 7));
        assert_eq!(day_widths(77, 7, 40).0, 11);
    }

    #[test]
    fn tasks_are_grouped_by_day_in_local_time() {
        let item = v1::DueItem { due_at_ms: Some(23 * 3_600_000), ..Default::default() };
        let tasks = [Task { item, ..Task::default() }];
        let day_of_task = |zone| {
            let ctx = RenderContext { zone, ..RenderContext::new(ThemeName::Mono, false) };
            days(&tasks, &ctx).iter().position(|(_, tasks)| !tasks.is_empty())
        };
        assert_eq!([TimeZone::UTC, TimeZone::fixed(offset(2))].map(day_of_task), [Some(0), Some(1)]);
    }
}
