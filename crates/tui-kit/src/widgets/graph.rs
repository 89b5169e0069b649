//! A framed graph of a time series, with a vertical scale and a time axis.

use ratatui::layout::Rect;
use ratatui::style::Modifier;
use ratatui::text::{Line, Span};

use super::chart::{Sparkline, ValueFormatter};
use super::series::{BUCKET_MS, Series};
use crate::render_context::Canvas;
use crate::text;

/// A graph is only drawn with a border if its area is at least this large, as (columns, rows).
const MIN_FRAMED_SIZE: (u16, u16) = (20, 4);
/// The width of the vertical scale: a label such as `500 ms`, and the axis.
const SCALE_WIDTH: u16 = 7;

/// The quantity that a graph shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// Events per second.
    PerSecond,
    /// A duration in microseconds.
    Microseconds,
}

/// A graph of the latest values of a series, with the newest at the right edge.
#[derive(Clone, Copy, Debug)]
pub struct Graph<'a> {
    /// The title, shown in the graph's top border.
    pub title: &'a str,
    /// The values.
    pub series: &'a Series,
    /// The unit of the values.
    pub unit: Unit,
    /// The scale reaches at least this value, so that small values don't look like spikes.
    pub min_scale: u64,
}

impl Graph<'_> {
    /// Draws the graph with the latest and the highest value as its caption.
    pub fn view(&self, area: Rect, canvas: &mut Canvas<'_>) {
        self.view_with_note("", area, canvas);
    }

    /// Like `view`, but a non-empty `note` replaces the highest value in the caption.
    ///
    /// If `area` is small, draws only a sparkline. In plain mode (for screen readers), writes a sentence instead.
    pub fn view_with_note(&self, note: &str, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        if ctx.plain || area.width < MIN_FRAMED_SIZE.0 || area.height < MIN_FRAMED_SIZE.1 {
            return self.sparkline(area.width).view(self.title, area, canvas);
        }
        let inner = canvas.pane(area, self.title, false);
        let plot = Rect { x: inner.x + SCALE_WIDTH, width: inner.width - SCALE_WIDTH, ..inner };
        let line = self.sparkline(plot.width);
        let top = round_up(line.highest().unwrap_or(0).max(self.min_scale));
        let style = if self.unit == Unit::PerSecond { ctx.theme.info } else { ctx.theme.key };
        line.view_bars(top, " ", style, plot, canvas);
        self.view_scale(top, Rect { width: SCALE_WIDTH, ..inner }, canvas);
        view_time_axis(plot, canvas);

        let latest = line.last().map_or_else(|| ctx.glyphs.dash.to_owned(), self.formatter());
        let long = match line.highest() {
            _ if !note.is_empty() => format!("{latest}, {note}"),
            Some(highest) => format!("{latest}, peak {}", self.formatter()(highest)),
            None => "no data".to_owned(),
        };
        let free = usize::from(inner.width).saturating_sub(text::width(self.title) + 5);
        if let Some(caption) = [long, latest].into_iter().find(|caption| text::width(caption) <= free) {
            view_border_label(Line::styled(caption, style), Rect { y: area.y, ..inner }, canvas);
        }
    }

    fn formatter(&self) -> ValueFormatter {
        match self.unit {
            Unit::PerSecond => rate,
            Unit::Microseconds => latency,
        }
    }

    fn sparkline(&self, columns: u16) -> Sparkline {
        let mut line = Sparkline::new(columns.into(), self.formatter()).with_min_scale(self.min_scale);
        self.series.latest(columns.into()).for_each(|value| line.push(value));
        line
    }

    /// Draws the vertical axis, with labels at the top and the bottom. Also labels the middle, if it falls exactly on a
    /// row and on a whole number.
    fn view_scale(&self, top: u64, area: Rect, canvas: &mut Canvas<'_>) {
        let theme = canvas.ctx.theme;
        for row in area.rows() {
            let label = match row.y - area.y {
                0 => self.scale_label(top),
                at if at + 1 == area.height => "0".to_owned(),
                at if 2 * at + 1 == area.height && top.is_multiple_of(2) => self.scale_label(top / 2),
                _ => String::new(),
            };
            let axis = if label.is_empty() { "│" } else { "┤" };
            let label = text::pad_left(&label, usize::from(SCALE_WIDTH) - 1, "");
            canvas.line(row, Line::from(vec![Span::styled(label, theme.dim), Span::styled(axis, theme.border)]));
        }
    }

    fn scale_label(&self, value: u64) -> String {
        match self.unit {
            Unit::PerSecond if value >= 10_000 => format!("{}k/s", value / 1000),
            Unit::PerSecond => rate(value),
            Unit::Microseconds => latency(value).replace(".0 ", " "),
        }
    }
}

/// Rounds up to 1, 2 or 5 times a power of ten.
fn round_up(value: u64) -> u64 {
    let power = 10_u64.pow(value.max(1).ilog10());
    [1, 2, 5, 10].into_iter().map(|step| power.saturating_mul(step)).find(|top| *top >= value).unwrap_or(value)
}

/// Labels the time axis in the border below `plot`, such as `2 min ago` on the left and `now` on the right.
pub fn view_time_axis(plot: Rect, canvas: &mut Canvas<'_>) {
    let (style, seconds) = (canvas.ctx.theme.dim, i64::from(plot.width) * BUCKET_MS / 1000);
    let oldest =
        if seconds < 120 { format!(" {seconds} s ago ") } else { format!(" {} min ago ", (seconds + 30) / 60) };
    let border = Rect { y: plot.bottom(), height: 1, ..plot };
    if text::width(&oldest) + 6 <= plot.width.into() {
        canvas.line(border, Line::styled(oldest, style.remove_modifier(Modifier::DIM)));
        view_border_label(Line::styled("now", style), border, canvas);
    }
}

/// Writes a label into the right end of a horizontal border. Draws nothing if the label doesn't fit.
pub fn view_border_label(mut label: Line<'_>, border: Rect, canvas: &mut Canvas<'_>) {
    label.spans.insert(0, Span::raw(" "));
    label.spans.push(Span::raw(" "));
    let Some(width) = u16::try_from(label.width()).ok().filter(|width| *width <= border.width) else { return };
    let area = Rect { x: border.right() - width, width, height: 1, ..border };
    canvas.clear(area);
    canvas.line(area, label);
}

/// Formats microseconds in a suitable unit, such as `0.4 ms`, `12 ms` or `1.5 s`.
pub fn latency(us: u64) -> String {
    match us {
        0..10_000 => format!("{}.{} ms", us / 1000, us % 1000 / 100),
        10_000..1_000_000 => format!("{} ms", us / 1000),
        _ => format!("{}.{} s", us / 1_000_000, us % 1_000_000 / 100_000),
    }
}

/// Formats a rate, such as `20/s`.
pub fn rate(per_second: u64) -> String {
    format!("{per_second}/s")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testkit::{buffer_text, draw};
    use crate::widgets::testing::dark;

    fn drawn(values: &[u64], unit: Unit, (width, height): (u16, u16)) -> String {
        let mut series = Series::default();
        (0..).zip(values).for_each(|(at, value)| series.record(at * BUCKET_MS, *value));
        let graph = Graph { title: "writes", series: &series, unit, min_scale: 10 };
        buffer_text(&draw(width, height, &dark(), |area, canvas| graph.view(area, canvas)).0)
    }

    #[test]
    fn graph_has_border_and_both_axes() {
        let expected = [
            "╭ writes ────── 0/s, peak 18/s ╮",
            "│  20/s┤                     ▅ │",
            "│  10/s┤                    ▄█ │",
            "│     0┤                   ▆██▁│",
            "╰─────── 46 s ago ──────── now ╯",
        ];
        assert_eq!(drawn(&[5, 10, 18, 0], Unit::PerSecond, (32, 5)), expected.join("\n"));
    }

    #[test]
    fn vertical_axis_ends_at_a_round_number() {
        assert_eq!([0, 1, 3, 10, 11, 51, 4_200].map(round_up), [1, 1, 5, 10, 20, 100, 5_000]);
        assert_eq!(round_up(u64::MAX), u64::MAX);
        assert!(drawn(&[4_200], Unit::Microseconds, (32, 4)).contains("│  5 ms┤"));
    }

    #[test]
    fn drawing_at_any_size_does_not_panic() {
        for size in (0..40).flat_map(|width| (0..7).map(move |height| (width, height))) {
            drawn(&[0, u64::MAX], Unit::Microseconds, size);
        }
    }
}
