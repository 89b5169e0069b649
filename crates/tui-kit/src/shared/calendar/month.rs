//! Draws one month as a grid of weeks, with each date in its day.

use jiff::civil::Date;
use jiff::{Timestamp, ToSpan as _};
use lectern_frontend::features::courses::calendar::kind;
use lectern_proto::v1;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use crate::render_context::{Canvas, RenderContext};
use crate::text;

const WEEKDAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];
/// The least height of the grid: its frame, the weekdays, and six weeks.
const MIN_HEIGHT: u16 = 9;
/// The width of a grid that has only the days' numbers, with a mark for those with dates.
const COMPACT_WIDTH: u16 = 30;
/// The width that the list keeps beside the compact grid.
const MIN_LIST_WIDTH: u16 = 70;
/// The least height of the list below the grid: its frame, its heading and five dates.
const MIN_LIST_HEIGHT: u16 = 8;
/// A narrower day has a mark instead of its dates.
const MIN_NAMING_WIDTH: u16 = 8;
/// A narrower day has short names instead of titles.
const MIN_TITLE_WIDTH: u16 = 14;
/// Marks submitted work. A tick would claim too much, because the calendar doesn't know whether its tests pass.
const SUBMITTED_MARK: &str = "◇";

/// Returns the areas of the grid and of a list of `count` dates. A screen reader and a small screen get only the list.
pub(super) fn split(area: Rect, count: usize, ctx: &RenderContext) -> (Option<Rect>, Rect) {
    if ctx.plain || area.height < MIN_HEIGHT || area.width < COMPACT_WIDTH {
        return (None, area);
    }

    if area.height >= MIN_HEIGHT + MIN_LIST_HEIGHT {
        let wanted = u16::try_from(count).unwrap_or(u16::MAX).saturating_add(3);
        let height = wanted.min(area.height / 3).max(MIN_LIST_HEIGHT);
        let [grid, list] = Layout::vertical([Constraint::Fill(1), Constraint::Length(height)]).areas(area);
        return (Some(grid), list);
    }
    if area.width >= COMPACT_WIDTH + MIN_LIST_WIDTH {
        let [list, grid] = Layout::horizontal([Constraint::Fill(1), Constraint::Length(COMPACT_WIDTH)]).areas(area);
        return (Some(grid), list);
    }
    (None, area)
}

/// Returns the day of a time in the user's zone.
fn day_of(ms: i64, ctx: &RenderContext) -> Date {
    Timestamp::from_millisecond(ms).unwrap_or_default().to_zoned_datetime(ctx.zone.clone()).date()
}

/// Returns the days of the weeks that touch the month of `day`. Weeks start on Monday, as in ISO 8601.
fn days_around(day: Date) -> Vec<Date> {
    let first = day.first_of_month();
    let lead = first.weekday().to_monday_zero_offset();
    let count = usize::from((lead + first.days_in_month()).unsigned_abs()).next_multiple_of(WEEKDAYS.len());
    first.saturating_sub(lead.days()).series(1.day()).take(count).collect()
}

/// Divides `height` between weeks whose busiest days have these `counts` of dates. Each week gets a row, then the
/// dates get theirs, and the rest evens the weeks out.
fn week_heights(counts: &[usize], height: u16) -> Vec<u16> {
    let mut heights = vec![1_u16; counts.len()];
    for _ in counts.len()..height.into() {
        let neediest =
            heights.iter_mut().zip(counts).min_by_key(|(rows, count)| (usize::from(**rows) > **count, **rows));
        if let Some((rows, _)) = neediest {
            *rows += 1;
        }
    }
    heights
}

/// The month of the selected date, or the current one if there is none.
pub(super) struct Month<'a> {
    /// The dates of all months with their days, the earliest first.
    dates: Vec<(Date, &'a v1::CalendarDate)>,
    selected: Option<&'a v1::CalendarDate>,
    first_day: Date,
    today: Date,
}

impl<'a> Month<'a> {
    pub(super) fn new(
        dates: impl Iterator<Item = &'a v1::CalendarDate>,
        selected: Option<&'a v1::CalendarDate>,
        ctx: &RenderContext,
    ) -> Self {
        let mut dates: Vec<_> = dates.map(|date| (day_of(date.at_ms, ctx), date)).collect();
        dates.sort_by_key(|(_, date)| date.at_ms);

        let first_day = day_of(selected.map_or(ctx.now_ms, |date| date.at_ms), ctx).first_of_month();
        Self { dates, selected, first_day, today: day_of(ctx.now_ms, ctx) }
    }

    /// Returns the first date of the next month that has any.
    pub(super) fn next(&self) -> Option<&'a v1::CalendarDate> {
        self.first_from(self.first_day.last_of_month().tomorrow().ok()?)
    }

    /// Returns the first date of the latest earlier month that has any.
    pub(super) fn previous(&self) -> Option<&'a v1::CalendarDate> {
        let (day, _) = self.dates.iter().rfind(|(day, _)| *day < self.first_day)?;
        self.first_from(day.first_of_month())
    }

    fn first_from(&self, start: Date) -> Option<&'a v1::CalendarDate> {
        self.dates.iter().find(|(day, _)| *day >= start).map(|(_, date)| *date)
    }

    fn dates_on(&self, day: Date) -> Vec<&'a v1::CalendarDate> {
        self.dates.iter().filter(|(on, _)| *on == day).map(|(_, date)| *date).collect()
    }

    /// Draws the grid. Returns where each date is, in the order in which a click should try them.
    pub(super) fn view(&self, area: Rect, canvas: &mut Canvas<'_>) -> Vec<(Rect, &'a v1::CalendarDate)> {
        let inner = canvas.pane(area, &self.first_day.strftime("%B %Y").to_string(), false);
        let [heading, body] = Layout::vertical([Constraint::Length(1), Constraint::Fill(1)]).areas(inner);
        let columns = Layout::horizontal([Constraint::Fill(1); 7]);
        for (name, cell) in WEEKDAYS.into_iter().zip(columns.split(heading).iter()) {
            canvas.line(*cell, Line::styled(format!(" {name}"), canvas.ctx.theme.dim));
        }

        let days = days_around(self.first_day);
        let weeks = days.chunks(WEEKDAYS.len());
        let busiest = |week: &[Date]| week.iter().map(|day| self.dates_on(*day).len()).max().unwrap_or(0);
        let counts: Vec<usize> = weeks.clone().map(busiest).collect();
        // All days take the same form, although their widths may differ by one.
        let width = inner.width / 7;
        let height = if width < MIN_NAMING_WIDTH { 0 } else { body.height };
        let rows = Layout::vertical(week_heights(&counts, height)).split(body);

        let mut targets: Vec<(Rect, &v1::CalendarDate)> = Vec::new();
        for (week, row) in weeks.zip(rows.iter()) {
            for (day, cell) in week.iter().zip(columns.split(*row).iter()) {
                targets.extend(self.view_day(*day, *cell, width, canvas));
            }
        }

        if width >= MIN_NAMING_WIDTH && targets.iter().any(|(_, date)| date.submitted) {
            canvas.border_note(inner, &format!("{SUBMITTED_MARK} submitted"));
        }
        targets
    }

    fn view_day(
        &self,
        day: Date,
        cell: Rect,
        width: u16,
        canvas: &mut Canvas<'_>,
    ) -> Vec<(Rect, &'a v1::CalendarDate)> {
        let ctx = canvas.ctx;
        let dates = self.dates_on(day);
        let cell = Rect { x: cell.x + 1, width: cell.width.saturating_sub(1), ..cell };
        let mut heading = vec![Span::styled(format!("{:>2}", day.day()), self.day_style(day, ctx))];

        // The selected date stays in view, even if the day has more dates than rows.
        let rows = usize::from(cell.height.saturating_sub(1).max(1));
        let position = dates.iter().position(|date| self.is_selected(date)).unwrap_or(0);
        let shown: Vec<_> = dates.iter().copied().skip(position / rows * rows).take(rows).collect();
        let hidden = dates.len() - shown.len();
        let more = (hidden > 0).then(|| Span::styled(format!(" +{hidden}"), ctx.theme.info));

        let mut targets = Vec::new();
        if width < MIN_NAMING_WIDTH {
            heading.extend(shown.first().map(|date| Span::styled(ctx.glyphs.bullet, date_style(date, ctx))));
        } else if cell.height < 2 && !shown.is_empty() {
            heading.extend(
                shown.first().map(|date| Span::styled(format!(" {}", name(date, width)), date_style(date, ctx))),
            );
            heading.extend(more);
        } else {
            heading.extend((day == self.today).then(|| Span::styled(" today", ctx.theme.accent)));
            heading.extend(more);
            let used: usize = heading.iter().map(Span::width).sum();
            let rule = usize::from(cell.width).saturating_sub(used + 1);
            heading.extend((rule > 0).then(|| Span::styled(format!(" {}", "─".repeat(rule)), ctx.theme.border)));

            targets = view_dates(
                &shown,
                Rect { y: cell.y + 1, height: cell.height.saturating_sub(1), ..cell },
                width,
                canvas,
            );
        }
        canvas.line(cell, Line::from(heading));

        let heading_area = Rect { height: cell.height.min(1), ..cell };
        targets.extend(shown.first().into_iter().flat_map(|date| [(heading_area, *date), (cell, *date)]));
        if let Some((area, _)) = targets.iter().find(|(_, date)| self.is_selected(date)) {
            canvas.style(*area, ctx.theme.selected);
        }
        targets
    }

    fn is_selected(&self, date: &v1::CalendarDate) -> bool {
        self.selected == Some(date)
    }

    fn day_style(&self, day: Date, ctx: &RenderContext) -> Style {
        if day == self.today {
            ctx.theme.accent.underlined()
        } else if day < self.today || day.first_of_month() != self.first_day {
            ctx.theme.dim
        } else {
            ctx.theme.title
        }
    }
}

/// Draws a day's dates, and returns where each is. A long title wraps if there are rows to spare.
fn view_dates<'a>(
    dates: &[&'a v1::CalendarDate],
    area: Rect,
    width: u16,
    canvas: &mut Canvas<'_>,
) -> Vec<(Rect, &'a v1::CalendarDate)> {
    let ctx = canvas.ctx;
    let rows_each = (usize::from(area.height) / dates.len().max(1)).max(1);
    let mut rows = area.rows();
    let mut targets = Vec::new();

    for date in dates {
        let mut lines = text::wrap(&label(date, width), area.width.into());
        let last = lines.split_off(lines.len().min(rows_each).saturating_sub(1)).join(" ");

        let mut used = None;
        for (line, row) in lines.into_iter().chain([last]).zip(&mut rows) {
            canvas.line(row, Line::styled(line, date_style(date, ctx)));
            used = Some(used.map_or(row, |used: Rect| used.union(row)));
        }
        targets.extend(used.map(|used| (used, *date)));
    }
    targets
}

fn name(date: &v1::CalendarDate, width: u16) -> String {
    if width < MIN_TITLE_WIDTH { &date.assignment_slug } else { &date.title }.to_owned()
}

/// Names a date, and says what happens unless the work is simply due.
fn label(date: &v1::CalendarDate, width: u16) -> String {
    let name = name(date, width);
    match date.kind() {
        v1::DateKind::Opens | v1::DateKind::Closes => format!("{} {name}", kind(date)),
        _ if date.submitted => format!("{SUBMITTED_MARK} {name}"),
        _ => name,
    }
}

fn date_style(date: &v1::CalendarDate, ctx: &RenderContext) -> Style {
    if date.kind() == v1::DateKind::Opens || date.submitted || date.at_ms < ctx.now_ms {
        ctx.theme.dim
    } else if super::is_urgent(date, ctx) {
        ctx.theme.warn
    } else {
        ctx.theme.info
    }
}

#[cfg(test)]
mod tests {
    use jiff::civil::{Weekday, date};
    use jiff::tz::TimeZone;

    use super::*;
    use crate::testkit::render;
    use crate::widgets::testing::dark;

    fn due(slug: &str, at: &str) -> v1::CalendarDate {
        v1::CalendarDate {
            at_ms: at.parse::<Timestamp>().unwrap().as_millisecond(),
            assignment_slug: slug.into(),
            title: format!("About {slug}"),
            ..Default::default()
        }
    }

    #[test]
    fn weeks_cover_the_month() {
        for (day, count) in [(date(2027, 2, 10), 28), (date(2027, 1, 31), 35), (date(2027, 5, 1), 42)] {
            let days = days_around(day);
            assert_eq!((days.len(), days[0].weekday()), (count, Weekday::Monday));
            assert!(days.contains(&day.first_of_month()) && days.contains(&day.last_of_month()));
        }
    }

    #[test]
    fn busy_weeks_get_their_rows_first() {
        assert_eq!(week_heights(&[0, 0, 3, 1, 0], 9), [1, 1, 4, 2, 1]);
        assert_eq!(week_heights(&[0, 0, 3, 1, 0], 20), [4; 5]);
    }

    #[test]
    fn date_is_on_its_day_in_the_users_zone() {
        let dates = [due("hw1", "2027-02-01T03:00Z")];
        let ctx = RenderContext { zone: TimeZone::fixed(jiff::tz::offset(-5)), ..dark() };

        let screen =
            render(79, 8, &ctx, |area, canvas| _ = Month::new(dates.iter(), dates.first(), &ctx).view(area, canvas));
        assert!(screen.contains("January 2027") && screen.contains("31 hw1"), "{screen}");
    }

    /// The home screen shows ✗ for submitted work that fails its tests.
    #[test]
    fn submitted_work_gets_no_tick() {
        let dates = [v1::CalendarDate { submitted: true, ..due("hw1", "2027-01-12T12:00Z") }];
        let ctx = dark();

        let screen =
            render(79, 20, &ctx, |area, canvas| _ = Month::new(dates.iter(), dates.first(), &ctx).view(area, canvas));
        assert!(screen.contains("◇ hw1") && screen.contains("◇ submitted") && !screen.contains('✓'), "{screen}");
    }

    #[test]
    fn crowded_day_shows_the_selected_date() {
        let dates = ["a", "b", "c", "d"].map(|slug| due(slug, "2027-01-12T12:00Z"));
        let ctx = dark();

        for height in [8, 9, 11] {
            let month = Month::new(dates.iter(), dates.last(), &ctx);
            let screen = render(120, height, &ctx, |area, canvas| _ = month.view(area, canvas));
            assert!(screen.contains("About d") && screen.contains(" +"), "{screen}");
        }
    }

    #[test]
    fn months_without_dates_are_skipped() {
        let dates = [due("a", "2026-12-02T12:00Z"), due("b", "2026-12-30T12:00Z"), due("c", "2027-03-01T12:00Z")];
        let month = |at: usize| Month::new(dates.iter(), dates.get(at), &dark());

        assert_eq!((month(0).previous(), month(0).next()), (None, dates.get(2)));
        assert_eq!((month(2).previous(), month(2).next()), (dates.first(), None));
    }
}
