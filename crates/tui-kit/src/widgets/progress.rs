//! A progress bar for a transfer, with the bytes transferred, the rate and the remaining time.
//!
//! ```
//! use lectern_tui_kit::widgets::progress::Progress;
//!
//! let mut progress = Progress::new(20 << 20);
//! progress.sample(0, 0);
//! progress.sample(4 << 20, 2_000);
//! assert_eq!(progress.rate(), Some(2 << 20));
//! assert_eq!(progress.summary(", "), "4.0 MiB of 20.0 MiB, 2.0 MiB/s, 8 seconds left");
//! ```

use std::collections::VecDeque;

use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::render_context::Canvas;
use crate::text;

/// The rate is averaged over this period, which ends at the latest sample.
const WINDOW_MS: i64 = 3_000;
/// The samples must span at least this period before a rate is reported.
const MIN_SPAN_MS: i64 = 250;
/// From this width up, the bar and the text always share a row.
const MIN_ONE_ROW_WIDTH: u16 = 76;

/// Tracks and draws the progress of one transfer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    total: u64,
    done: u64,
    /// Pairs of (time in ms, bytes), oldest first. Holds the samples within `WINDOW_MS`, plus the last sample before
    /// that period.
    samples: VecDeque<(i64, u64)>,
}

impl Progress {
    /// Starts tracking a transfer of `total` bytes.
    pub fn new(total: u64) -> Self {
        Self { total, ..Self::default() }
    }

    /// Records that `bytes` have been transferred in total at `at_ms`. Times are Unix milliseconds and must all come
    /// from one clock. If the byte count drops, the transfer is treated as restarted.
    pub fn sample(&mut self, bytes: u64, at_ms: i64) {
        if self.samples.back().is_some_and(|(at, before)| *at > at_ms || *before > bytes) {
            self.samples.clear();
        }
        self.done = bytes;
        self.samples.push_back((at_ms, bytes));
        while self.samples.get(1).is_some_and(|(at, _)| *at <= at_ms - WINDOW_MS) {
            self.samples.pop_front();
        }
        // Limit memory use by dropping every second sample. Keep the first and last, which determine the rate.
        if self.samples.len() > 256 {
            let mut index = 0_usize;
            let last = self.samples.len() - 1;
            self.samples.retain(|_| {
                index += 1;
                index % 2 == 1 || index > last
            });
        }
    }

    /// Returns true if all bytes have been transferred.
    pub fn is_done(&self) -> bool {
        self.done >= self.total
    }

    /// Returns the progress as a percentage, rounded down.
    pub fn percent(&self) -> u64 {
        if self.is_done() {
            100
        } else {
            u64::try_from(u128::from(self.done) * 100 / u128::from(self.total)).unwrap_or(100)
        }
    }

    /// Returns the bytes per second over the last three seconds, or `None` if there aren't enough samples yet.
    pub fn rate(&self) -> Option<u64> {
        let (first, last) = (self.samples.front()?, self.samples.back()?);
        let ms = last.0 - first.0;
        if ms < MIN_SPAN_MS {
            return None;
        }
        let per_second = u128::from(last.1 - first.1) * 1000 / u128::from(ms.unsigned_abs());
        u64::try_from(per_second).ok()
    }

    /// Returns the remaining seconds at the current rate, rounded up. Returns `None` if the rate is zero or unknown.
    pub fn seconds_left(&self) -> Option<u64> {
        let rate = self.rate().filter(|rate| *rate > 0)?;
        Some(self.total.saturating_sub(self.done).div_ceil(rate))
    }

    /// Formats the bytes transferred, the rate and the remaining time, joined by `separator`.
    pub fn summary(&self, separator: &str) -> String {
        self.parts().join(separator)
    }

    fn parts(&self) -> Vec<String> {
        if self.is_done() {
            return vec![text::size(self.total), "done".into()];
        }
        let mut parts = vec![format!("{} of {}", text::size(self.done), text::size(self.total))];
        match (self.rate(), self.seconds_left()) {
            (Some(0), _) => parts.push("stalled".into()),
            (Some(rate), Some(left)) => {
                parts.push(format!("{}/s", text::size(rate)));
                parts.push(format!("{} left", text::span(left)));
            }
            _ => {}
        }
        parts
    }

    /// Draws the bar and the summary on one row. If the area is narrow and at least two rows high, uses a row for each.
    /// Omits the parts of the summary that don't fit.
    pub fn view(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let area = area.intersection(canvas.buf.area);
        let ctx = canvas.ctx;
        if ctx.plain {
            let summary = format!("{}%: {}", self.percent(), self.summary(", "));
            return canvas.lines(area, text::wrap(&summary, area.width.into()).into_iter().map(Line::raw));
        }
        let percent = format!(" {:>3}%", self.percent());
        let separator = format!(" {} ", ctx.glyphs.separator);
        if area.width >= MIN_ONE_ROW_WIDTH || area.height < 2 {
            let bar = Rect { width: area.width / 3, ..area };
            self.view_bar(bar, &percent, canvas);
            let text_width = usize::from(area.width - bar.width).saturating_sub(2);
            let text_area = Rect { x: bar.right() + 2, width: area.width.saturating_sub(bar.width + 2), ..area };
            canvas.line(text_area, Line::raw(self.fit_summary(text_width, &separator)));
        } else {
            self.view_bar(area, &percent, canvas);
            let text_area = Rect { y: area.y + 1, height: 1, ..area };
            canvas.line(text_area, Line::raw(self.fit_summary(area.width.into(), &separator)));
        }
    }

    fn view_bar(&self, area: Rect, percent: &str, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let cells = usize::from(area.width).saturating_sub(text::width(percent));
        let full = super::chart::share(self.done.min(self.total), self.total, cells);
        let full = if self.is_done() { cells } else { full };
        let style = if self.is_done() { ctx.theme.good } else { ctx.theme.info };
        canvas.line(
            area,
            Line::from(vec![
                Span::styled(ctx.glyphs.full.repeat(full), style),
                Span::styled(ctx.glyphs.empty.repeat(cells - full), ctx.theme.dim),
                Span::raw(percent.to_owned()),
            ]),
        );
    }

    fn fit_summary(&self, width: usize, separator: &str) -> String {
        let mut parts = self.parts();
        while parts.len() > 1 && text::width(&parts.join(separator)) > width {
            // Drop the rate first, since the remaining time is more useful.
            parts.remove(if parts.len() == 3 { 1 } else { parts.len() - 1 });
        }
        parts.join(separator)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::render_context::RenderContext;
    use crate::testkit::{draw, render};
    use crate::theme::ThemeName;

    const MIB: u64 = 1 << 20;

    fn render_progress(progress: &Progress, width: u16, height: u16, ctx: &RenderContext) -> String {
        render(width, height, ctx, |area, canvas| progress.view(area, canvas))
    }

    fn at_a_steady_rate(seconds: i64) -> Progress {
        let mut progress = Progress::new(20 * MIB);
        for tenth in 0..=seconds * 10 {
            progress.sample(u64::try_from(tenth).unwrap() * MIB / 10, tenth * 100);
        }
        progress
    }

    #[test]
    fn rate_is_measured_over_last_three_seconds() {
        let mut progress = at_a_steady_rate(5);
        assert_eq!(progress.rate(), Some(MIB));
        for second in 6..9 {
            progress.sample(5 * MIB + (second - 5) * 2 * MIB, i64::try_from(second).unwrap() * 1000);
        }
        assert_eq!(progress.rate(), Some(2 * MIB), "old samples don't affect the rate");
        assert_eq!(progress.seconds_left(), Some(5));
        progress.sample(11 * MIB, 12_000);
        assert_eq!((progress.rate(), progress.seconds_left()), (Some(0), None));
        assert_eq!(progress.summary(", "), "11.0 MiB of 20.0 MiB, stalled");
    }

    #[test]
    fn rate_is_unknown_after_start_or_restart() {
        let mut progress = Progress::new(MIB);
        assert_eq!(progress.summary(", "), "0 B of 1.0 MiB");
        progress.sample(0, 0);
        progress.sample(1000, 10);
        assert_eq!(progress.rate(), None);
        progress.sample(2000, 1000);
        assert!(progress.rate().is_some());
        progress.sample(500, 1100);
        assert_eq!(progress.rate(), None);
        progress.sample(MIB, 1200);
        assert_eq!((progress.is_done(), progress.summary(", ").as_str()), (true, "1.0 MiB, done"));
        assert_eq!(Progress::new(0).percent(), 100);
    }

    #[test]
    fn sample_count_is_bounded() {
        let mut progress = Progress::new(u64::MAX);
        for step in 0..100_000_u32 {
            progress.sample(u64::from(step) * 10, i64::from(step / 100));
        }
        assert!(progress.samples.len() <= 300);
        assert_eq!(progress.rate(), Some(999_990 * 1_000 / 999), "dropping samples doesn't change the rate");
    }

    #[test]
    fn progress_bar_matches_snapshots() {
        let progress = at_a_steady_rate(8);
        let dark = RenderContext::new(ThemeName::Dark, false);
        let sizes = [(80, 1), (40, 2), (40, 1), (12, 2)];
        let screens = sizes.map(|(width, height)| render_progress(&progress, width, height, &dark));
        insta::assert_snapshot!("progress", screens.join("\n"));
        insta::assert_snapshot!(
            "progress_plain",
            render_progress(&progress, 60, 2, &RenderContext::new(ThemeName::Mono, true))
        );
    }

    proptest::proptest! {
        #[test]
        fn random_samples_never_panic(
            total: u64,
            samples in proptest::collection::vec((0_u64..=u64::MAX, -1000_i64..1_000_000), 0..20),
            width in 0_u16..200,
            height in 0_u16..4,
        ) {
            let mut progress = Progress::new(total);
            for (bytes, at_ms) in samples {
                progress.sample(bytes, at_ms);
                let ctx = RenderContext::new(ThemeName::Dark, bytes % 2 == 0);
                draw(width, height, &ctx, |area, canvas| progress.view(area, canvas));
            }
        }
    }
}
