//! Draws the home screen's charts of one assignment: submissions per day, scores, and the most failed tests.

use jiff::civil::Date;
use lectern_frontend::text::dates::to_local;
use lectern_proto::v1;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::text::{Line, Span};

use super::ChartData;
use crate::assignments::assignment;
use crate::ui::{charts, labels};

/// The chart of submissions covers at least this many days.
const MIN_DAYS: usize = 7;
/// The number of days whose submission counts are listed in plain (screen reader) mode.
const PLAIN_DAYS: usize = 4;
/// The minimum width at which the list of failed tests has bars. Below it, the space goes to the test names.
const MIN_WIDTH_FOR_BARS: u16 = 26;

/// Draws the charts side by side, or a few sentences in plain (screen reader) mode. `data` is `None` while it is
/// loading.
pub fn view(
    assignment: &v1::Assignment,
    data: Option<&Result<ChartData, Failure>>,
    area: Rect,
    canvas: &mut Canvas<'_>,
) {
    let ctx = canvas.ctx;
    let title = assignment.settings.as_ref().map_or_default(|settings| settings.title.clone());
    let data = match data {
        Some(Ok(data)) => data,
        Some(Err(failure)) => {
            let inner = canvas.text_pane(area, &title, false);
            return placeholders::draw_failure(failure, "the charts", inner, canvas);
        }
        None => {
            let inner = canvas.text_pane(area, &title, false);
            return canvas.line(inner, Line::styled(format!("Loading {}", ctx.glyphs.ellipsis), ctx.theme.dim));
        }
    };
    let tested = Some(&data.activity).filter(|activity| activity.tested > 0);
    if ctx.plain {
        let inner = canvas.text_pane(area, &title, false);
        return canvas.lines(inner, plain_lines(assignment, data, ctx).into_iter().map(Line::raw));
    }
    if assignment::is_on_paper(assignment) {
        let inner = canvas.text_pane(area, &title, false);
        return view_scores(&data.statistics, inner, canvas);
    }
    let shares = [Constraint::Fill(6), Constraint::Fill(5), Constraint::Fill(if tested.is_some() { 5 } else { 0 })];
    let panes = Layout::horizontal(&shares[..2 + usize::from(tested.is_some())]).split(area);
    let inner = canvas.text_pane(panes[0], &title, false);
    view_submissions(assignment, &data.activity, inner, canvas);
    let inner = canvas.text_pane(panes[1], "Scores", false);
    view_scores(&data.statistics, inner, canvas);
    if let Some(activity) = tested {
        let inner = canvas.text_pane(panes[2], "Most failed tests", false);
        view_tests(activity, inner, canvas);
    }
}

fn below(area: Rect) -> Rect {
    Rect { y: area.y.saturating_add(1), height: area.height.saturating_sub(1), ..area }
}

fn describe_submissions(assignment: &v1::Assignment, activity: &v1::GetActivityResponse) -> String {
    if assignment::is_on_paper(assignment) {
        return "Nothing to submit".into();
    }
    let counts = assignment.counts.unwrap_or_default();
    let late = if activity.late > 0 { format!(", {} late", activity.late) } else { String::new() };
    format!("{} of {} submitted{late}", counts.submitted, counts.students)
}

/// Describes the scores. The number of grades is left out if it doesn't fit in `width`.
fn describe_scores(statistics: &v1::GetStatisticsResponse, width: u16) -> String {
    if statistics.count == 0 {
        return "No scores yet.".into();
    }
    let (median, possible) = (labels::rounded(statistics.median), text::points(statistics.points_possible));
    let short = format!("median {median}/{possible}");
    let long = format!("{short}, {} graded", statistics.count);
    if text::width(&long) <= usize::from(width) { long } else { short }
}

fn view_scores(statistics: &v1::GetStatisticsResponse, area: Rect, canvas: &mut Canvas<'_>) {
    let theme = canvas.ctx.theme;
    canvas.line(area, Line::styled(describe_scores(statistics, area.width), theme.dim));
    if statistics.count > 0 {
        charts::columns(&statistics.histogram, ["0%", "100%"], theme.info, below(area), canvas);
    }
}

fn view_submissions(
    assignment: &v1::Assignment,
    activity: &v1::GetActivityResponse,
    area: Rect,
    canvas: &mut Canvas<'_>,
) {
    let ctx = canvas.ctx;
    canvas.line(area, Line::styled(describe_submissions(assignment, activity), ctx.theme.dim));
    let days = per_day(&activity.submitted_at_ms, usize::from(area.width) / 2, ctx);
    if let (Some((first, _)), Some((last, _))) = (days.first(), days.last()) {
        let counts: Vec<u32> = days.iter().map(|(_, count)| *count).collect();
        charts::columns(&counts, [&day_label(*first), &day_label(*last)], ctx.theme.focus, below(area), canvas);
    }
}

fn day_label(day: Date) -> String {
    day.strftime("%-d %b").to_string()
}

/// Counts the submissions per day, for at most `max_days` days up to the day of the last submission. `times` must be
/// sorted.
fn per_day(times: &[i64], max_days: usize, ctx: &RenderContext) -> Vec<(Date, u32)> {
    let day_of = |ms: &i64| to_local(*ms, &ctx.zone).date();
    // Columns have a maximum width, so a wide chart needs more days to fill its area.
    let min_days = MIN_DAYS.max(max_days * 2 / charts::MAX_COLUMN_WIDTH);
    let (mut days, mut rest, mut next) = (Vec::new(), times, times.last().map(day_of));
    while let Some(day) = next.filter(|_| days.len() < max_days && (days.len() < min_days || !rest.is_empty())) {
        let earlier = rest.partition_point(|ms| day_of(ms) < day);
        days.push((day, u32::try_from(rest.len() - earlier).unwrap_or(u32::MAX)));
        (rest, next) = (&rest[..earlier], day.yesterday().ok());
    }
    days.reverse();
    days
}

fn view_tests(activity: &v1::GetActivityResponse, area: Rect, canvas: &mut Canvas<'_>) {
    let ctx = canvas.ctx;
    canvas.line(area, Line::styled(format!("of {} tested", text::count(activity.tested, "student")), ctx.theme.dim));
    if activity.failed_tests.is_empty() {
        return canvas.line(below(area), Line::styled("No common failures.", ctx.theme.good));
    }
    let digits = activity.tested.to_string().len();
    let bar_width = u8::try_from(area.width / 5).unwrap_or(u8::MAX);
    let line = |test: &v1::FailedTest| {
        let mut spans = vec![Span::raw(format!("{:>digits$} ", test.students))];
        if area.width >= MIN_WIDTH_FOR_BARS {
            spans.extend(ctx.meter(test.students.into(), activity.tested.into(), bar_width, ctx.theme.bad));
            spans.push(Span::raw(" "));
        }
        spans.push(Span::raw(test.name.clone()));
        Line::from(spans)
    };
    canvas.lines(below(area), activity.failed_tests.iter().map(line));
}

fn plain_lines(assignment: &v1::Assignment, data: &ChartData, ctx: &RenderContext) -> Vec<String> {
    let activity = &data.activity;
    let days = per_day(&activity.submitted_at_ms, PLAIN_DAYS, ctx);
    let days = days.iter().filter(|(_, count)| *count > 0).map(|(day, count)| format!("{}: {count}", day_label(*day)));
    let submissions: Vec<String> = [describe_submissions(assignment, activity)].into_iter().chain(days).collect();
    let mut lines = vec![submissions.join("; "), format!("Scores: {}", describe_scores(&data.statistics, u16::MAX))];
    let failed = activity.failed_tests.iter().take(3);
    let failed: Vec<String> = failed.map(|test| format!("{} ({})", test.name, test.students)).collect();
    lines.extend((!failed.is_empty()).then(|| format!("Most failed tests: {}", failed.join(", "))));
    lines
}

#[cfg(test)]
mod tests {
    use lectern_tui_kit::theme::ThemeName;

    use super::*;

    #[test]
    fn daily_submission_counts_use_local_time_zone() {
        const HOUR_MS: i64 = 3_600_000;
        let mut ctx = RenderContext::new(ThemeName::Mono, false);
        let counts = |ctx: &RenderContext, max_days| -> Vec<u32> {
            per_day(&[HOUR_MS, 23 * HOUR_MS, 50 * HOUR_MS], max_days, ctx).iter().map(|(_, count)| *count).collect()
        };
        assert_eq!(counts(&ctx, 20), [0, 0, 0, 0, 2, 0, 1]);
        ctx.zone = jiff::tz::TimeZone::get("Asia/Tokyo").unwrap();
        assert_eq!(counts(&ctx, 3), [1, 1, 1]);
    }
}
