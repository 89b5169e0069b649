//! Charts: sparklines and histograms. In plain mode, for screen readers, each chart is shown as text instead.

use std::collections::VecDeque;

use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use crate::render_context::Canvas;
use crate::text;

/// The width of the longest bar of a histogram.
const MAX_HISTOGRAM_BAR_WIDTH: usize = 80;

/// Formats a value for display, for example as `1.5 KiB`.
pub type ValueFormatter = fn(u64) -> String;

/// Scales the fraction `part / whole` to a bar that is `cells` wide, and returns the number of filled cells. Rounds
/// down, but a non-zero `part` fills at least one cell.
pub(crate) fn share(part: u64, whole: u64, cells: usize) -> usize {
    if part == 0 || whole == 0 {
        return 0;
    }
    let exact = u128::from(part.min(whole)) * cells as u128 / u128::from(whole);
    usize::try_from(exact).unwrap_or(cells).max(1).min(cells)
}

/// A small graph of a metric's most recent values, oldest first.
///
/// ```
/// use lectern_tui_kit::widgets::chart::Sparkline;
///
/// let mut writes = Sparkline::new(60, |value| format!("{value}/s"));
/// for value in [3, 9, 4] {
///     writes.push(Some(value));
/// }
/// assert_eq!(writes.words(), "4/s, peak 9/s");
/// ```
#[derive(Clone, Debug)]
pub struct Sparkline {
    values: VecDeque<Option<u64>>,
    capacity: usize,
    format_value: ValueFormatter,
    /// The vertical scale always reaches at least this value.
    min_scale: u64,
}

impl Sparkline {
    /// Creates an empty sparkline that keeps at most `capacity` values.
    pub fn new(capacity: usize, format_value: ValueFormatter) -> Self {
        Self { values: VecDeque::new(), capacity: capacity.max(1), format_value, min_scale: 0 }
    }

    /// Raises the top of the vertical scale to at least `min`, so that small values don't fill the graph.
    #[must_use]
    pub fn with_min_scale(self, min: u64) -> Self {
        Self { min_scale: min, ..self }
    }

    /// Appends a value, dropping the oldest one if the sparkline is full. Pass `None` if the value couldn't be
    /// measured.
    pub fn push(&mut self, value: Option<u64>) {
        if self.values.len() == self.capacity {
            self.values.pop_front();
        }
        self.values.push_back(value);
    }

    /// Returns the latest value, if it is known.
    pub fn last(&self) -> Option<u64> {
        self.values.back().copied().flatten()
    }

    pub(super) fn highest(&self) -> Option<u64> {
        self.values.iter().flatten().max().copied()
    }

    /// Returns the latest and highest values as text, such as `4/s, peak 9/s`.
    pub fn words(&self) -> String {
        let Some(highest) = self.highest() else {
            return "no value yet".into();
        };
        format!("{}, peak {}", self.latest_text(), (self.format_value)(highest))
    }

    fn latest_text(&self) -> String {
        self.last().map_or_else(|| "unknown".into(), self.format_value)
    }

    /// Like `words`, but adds the lowest value and the number of values, for users who can't see the graph.
    fn full_summary(&self) -> String {
        let lowest = self.values.iter().flatten().min().copied();
        let lowest = lowest.map_or_else(String::new, |value| format!(", low {}", (self.format_value)(value)));
        format!("{}{lowest}, of {}", self.words(), text::count(self.values.len() as u64, "value"))
    }

    /// Draws the label, the graph and a summary. The graph's scale runs from zero to the highest value.
    ///
    /// If `area` is one row high, the label, graph and summary share that row. Otherwise, the graph fills the rows
    /// below the label and summary.
    pub fn view(&self, label: &str, area: Rect, canvas: &mut Canvas<'_>) {
        let area = area.intersection(canvas.buf.area);
        let ctx = canvas.ctx;
        if ctx.plain {
            let summary = format!("{label}: {}", self.full_summary());
            return canvas.lines(area, text::wrap(&summary, area.width.into()).into_iter().map(Line::raw));
        }
        let label = Span::styled(format!("{label} "), ctx.theme.title);
        let fits = |summary: &String| label.width() + text::width(summary) <= area.width.into();
        let summary = Some(self.words()).filter(fits).unwrap_or_else(|| self.latest_text());
        let summary = Span::styled(summary, ctx.theme.dim);
        if area.height > 1 {
            canvas.line(area, Line::from(vec![label, summary]));
            let graph = Rect { y: area.y + 1, height: area.height - 1, ..area };
            return self.view_graph(graph, canvas);
        }
        let text_width = label.width() + summary.width() + 1;
        let graph_width = usize::from(area.width).saturating_sub(text_width).min(self.capacity);
        if graph_width < MIN_GRAPH_WIDTH {
            return canvas.line(area, Line::from(vec![label, summary]));
        }
        let (label_width, graph_width) = (cells(label.width()), cells(graph_width));
        let graph = Rect { x: area.x + label_width, width: graph_width, ..area };
        canvas.line(area, Line::from(label));
        self.view_graph(graph, canvas);
        let right = Rect { x: graph.right() + 1, width: area.right() - graph.right() - 1, ..area };
        canvas.line(right, Line::from(summary));
    }

    fn view_graph(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let highest = self.highest().unwrap_or(0).max(self.min_scale);
        self.view_bars(highest, canvas.ctx.glyphs.dash, canvas.ctx.theme.info, area, canvas);
    }

    /// Draws the newest values that fit, with the latest at the right edge. A bar for `highest` fills the area's height.
    /// `gap` marks an unknown value.
    pub(super) fn view_bars(&self, highest: u64, gap: &'static str, style: Style, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let steps = usize::from(area.height) * ctx.glyphs.levels.len();
        let skip = self.values.len().saturating_sub(area.width.into());
        let shown: Vec<Option<usize>> =
            self.values.iter().skip(skip).map(|value| value.map(|value| share(value, highest, steps))).collect();
        let indent = usize::from(area.width).saturating_sub(shown.len());
        for (row, at) in area.rows().enumerate() {
            let below = (usize::from(area.height) - 1 - row) * ctx.glyphs.levels.len();
            let cell = |value: &Option<usize>| match value {
                None if below == 0 => gap,
                None => " ",
                // Draw zero as a baseline instead of a gap.
                Some(0) if below == 0 => ctx.glyphs.levels[0],
                Some(level) if *level <= below => " ",
                Some(level) => ctx.glyphs.levels[(level - below - 1).min(ctx.glyphs.levels.len() - 1)],
            };
            let line: String = std::iter::repeat_n(" ", indent).chain(shown.iter().map(cell)).collect();
            canvas.line(at, Line::styled(line, style));
        }
    }
}

/// The minimum width of a graph, in columns. A narrower graph would show too little to be useful, so it isn't drawn.
const MIN_GRAPH_WIDTH: usize = 8;

fn cells(count: usize) -> u16 {
    u16::try_from(count).unwrap_or(u16::MAX)
}

/// One bucket of a histogram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bucket {
    /// The bucket's range, such as `0 to 25`.
    pub label: String,
    /// The number of values in the range.
    pub count: u64,
}

/// Draws one row per bucket, with its label, count and bar. If the buckets don't all fit, the last row says how many
/// are left out.
pub fn histogram(buckets: &[Bucket], area: Rect, canvas: &mut Canvas<'_>) {
    let area = area.intersection(canvas.buf.area);
    let ctx = canvas.ctx;
    let highest = buckets.iter().map(|bucket| bucket.count).max().unwrap_or(0);
    let label_width = buckets.iter().map(|bucket| text::width(&bucket.label)).max().unwrap_or(0);
    let label_width = label_width.min(usize::from(area.width) / 2);
    let count_width = highest.to_string().len();
    let bar_width = usize::from(area.width).saturating_sub(label_width + count_width + 2);
    let height = usize::from(area.height);
    let shown = if buckets.len() > height { height.saturating_sub(1) } else { buckets.len() };
    let row = |bucket: &Bucket| {
        let label = text::clean(&bucket.label);
        if ctx.plain {
            return Line::raw(format!("{label}: {}", bucket.count));
        }
        // Full blocks would merge with the bars above and below.
        let bar = "▆".repeat(share(bucket.count, highest, bar_width.min(MAX_HISTOGRAM_BAR_WIDTH)));
        Line::from(vec![
            Span::styled(text::pad_left(&label, label_width, ctx.glyphs.ellipsis), ctx.theme.dim),
            Span::raw(format!(" {:>count_width$} ", bucket.count)),
            Span::styled(bar, ctx.theme.info),
        ])
    };
    let more = (shown < buckets.len()).then(|| {
        let more = format!("and {} more", buckets.len() - shown);
        Line::styled(more, ctx.theme.dim)
    });
    canvas.lines(area, buckets[..shown].iter().map(row).chain(more));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::render_context::RenderContext;
    use crate::testkit::{draw, render};
    use crate::theme::ThemeName;
    use crate::widgets::testing::dark;

    fn plain() -> RenderContext {
        RenderContext::new(ThemeName::Mono, true)
    }

    fn writes(values: impl IntoIterator<Item = Option<u64>>) -> Sparkline {
        let mut line = Sparkline::new(30, |value| format!("{value}/s"));
        for value in values {
            line.push(value);
        }
        line
    }

    fn grades() -> Vec<Bucket> {
        let bucket = |(from, count): (u64, u64)| Bucket { label: format!("{from} to {}", from + 10), count };
        (0..100).step_by(10).zip([20, 20, 24, 20, 16, 16, 12, 24, 28, 20]).map(bucket).collect()
    }

    #[test]
    fn sparkline_draws_newest_values_on_a_scale_from_zero() {
        let line = writes([Some(0), Some(1), Some(4), None, Some(8)]);
        let picture = render(50, 1, &dark(), |area, canvas| line.view("writes", area, canvas));
        assert!(picture.starts_with("writes ") && picture.contains("▁▁▄–█ 8/s, peak 8/s"), "{picture}");
        let tall = render(5, 3, &dark(), |area, canvas| line.view("w", area, canvas));
        assert!(tall.contains("\n    █\n▁▂█–█\n"), "{tall}");
        let many = writes((0..100).map(Some));
        assert_eq!((many.values.len(), many.last()), (30, Some(99)));
    }

    #[test]
    fn min_scale_keeps_small_values_low() {
        let line = writes([Some(1), Some(0), Some(1)]).with_min_scale(20);
        let picture = render(50, 1, &dark(), |area, canvas| line.view("writes", area, canvas));
        assert!(picture.contains("▁▁▁ 1/s"), "{picture}");
        let line = writes([Some(1), Some(40)]).with_min_scale(20);
        assert!(render(50, 1, &dark(), |area, canvas| line.view("writes", area, canvas)).contains("▁█ 40/s"));
    }

    #[test]
    fn plain_mode_shows_sparkline_as_text() {
        let render_plain = |line: Sparkline| render(80, 1, &plain(), |area, canvas| line.view("writes", area, canvas));
        assert!(
            render_plain(writes([Some(4), Some(9), None]))
                .starts_with("writes: unknown, peak 9/s, low 4/s, of 3 values")
        );
        assert!(render_plain(writes([])).starts_with("writes: no value yet"));
    }

    #[test]
    fn histogram_says_how_many_buckets_are_omitted() {
        let picture = render(40, 4, &dark(), |area, canvas| histogram(&grades(), area, canvas));
        assert!(picture.contains("and 7 more"), "{picture}");
    }

    #[test]
    fn charts_match_snapshots() {
        let view = |area: Rect, canvas: &mut Canvas<'_>| {
            let row = |y: u16, height: u16| Rect { y: area.y + y, height, ..area };
            writes((0..40).map(|at| (at % 9 != 5).then_some(at * 37 % 23))).view("writes", row(0, 1), canvas);
            writes((0..40).map(|at| Some(at * at % 31))).view("reads", row(2, 3), canvas);
            histogram(&grades(), Rect { y: area.y + 12, height: area.height - 12, ..area }, canvas);
        };
        insta::assert_snapshot!("charts_80x24", render(80, 24, &dark(), view));
        insta::assert_snapshot!("charts_40x20", render(40, 20, &dark(), view));
        insta::assert_snapshot!("charts_plain", render(80, 24, &plain(), view));
    }

    proptest::proptest! {
        #[test]
        fn random_values_and_sizes_never_panic(
            values in proptest::collection::vec(proptest::option::of(0_u64..=u64::MAX), 0..60),
            width in 0_u16..120,
            height in 0_u16..12,
            is_plain: bool,
        ) {
            let ctx = RenderContext::new(ThemeName::Dark, is_plain);
            let line = writes(values.clone());
            draw(width, height, &ctx, |area, canvas| line.view("writes", area, canvas));
            let bucket = |count: u64| Bucket { label: count.to_string(), count };
            let buckets: Vec<Bucket> = values.into_iter().flatten().map(bucket).collect();
            draw(width, height, &ctx, |area, canvas| histogram(&buckets, area, canvas));
        }
    }
}
