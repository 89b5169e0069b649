//! The statistics screen, for an assignment's scores or a course's total grades.

use lectern_frontend::text::format;
use lectern_proto::v1;
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::widgets::chart::{Bucket, histogram};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::Statistics;
use super::keys::STATISTICS_SCOPE;
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::Instructor;
use crate::ui::labels;

/// A course grade of 100%, in hundredths of a percent.
const FULL_PERCENT: i64 = 10_000;

/// Shows summary statistics and a histogram of scores.
pub struct StatisticsScreen {
    /// The assignment to show. If its slug is empty, the screen shows the whole course.
    hw: AssignmentRef,
    value: Live<Statistics>,
}

impl StatisticsScreen {
    /// Creates the screen for an assignment, or for the whole course if the assignment slug is empty.
    pub fn new(hw: AssignmentRef) -> Self {
        Self { value: Live::new(hw.request()), hw }
    }

    fn is_whole_course(&self) -> bool {
        self.hw.assignment.is_empty()
    }

    /// Returns the summary above the histogram: the number of scores, mean, median, quartiles and range.
    fn summary_lines(&self, stats: &v1::GetStatisticsResponse, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        let value = |value| if self.is_whole_course() { format::percent(Some(value)) } else { labels::rounded(value) };
        let scored = format!("{} of {} have a score", stats.count, text::count(stats.students, "student"));
        if stats.count == 0 {
            return vec![Line::styled(scored, theme.dim)];
        }
        let pair = |name: &'static str, number| {
            vec![Span::styled(name, theme.dim), Span::styled(format!(" {}", value(number)), theme.title)]
        };
        let possible = (!self.is_whole_course()).then(|| lectern_frontend::text::with_points(stats.points_possible));
        let mut lines =
            ctx.facts([scored].into_iter().chain(possible).map(|fact| Span::styled(fact, theme.dim)), width);
        let quartiles = [pair("quartiles", stats.lower_quartile), pair(" and", stats.upper_quartile)].concat();
        let ends = [pair("lowest", stats.lowest), pair("highest", stats.highest)];
        let facts = [pair("mean", stats.mean), pair("median", stats.median), quartiles].into_iter().chain(ends);
        lines.extend(ctx.facts(facts, width));
        lines
    }
}

impl Screen<Instructor> for StatisticsScreen {
    fn about(&self, _model: &Model) -> About {
        let title: String =
            if self.is_whole_course() { "statistics".into() } else { format!("statistics of {}", self.hw.assignment) };
        About::new(&STATISTICS_SCOPE, title)
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.value]
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let title = if self.is_whole_course() {
            format!("{}, current grades", self.hw.course)
        } else {
            format!("{}/{}", self.hw.course, self.hw.assignment)
        };
        let inner = canvas.text_pane(area, &title, true);
        let Some(content) = placeholders::draw_load_state(self.value.remote(), "the statistics", inner, canvas) else {
            return;
        };
        let Some(stats) = self.value.value() else { return };
        let facts = self.summary_lines(stats, content.width, canvas.ctx);
        let used = u16::try_from(facts.len()).unwrap_or(u16::MAX).min(content.height);
        canvas.lines(Rect { height: used, ..content }, facts);
        let gap = u16::from(content.height > used + 12);
        let below = Rect { y: content.y + used + gap, height: content.height.saturating_sub(used + gap), ..content };
        if stats.count > 0 {
            let full_score = if self.is_whole_course() { FULL_PERCENT } else { stats.points_possible };
            histogram(&buckets(&stats.histogram, stats.highest > full_score), below, canvas);
        }
    }
}

/// Labels the histogram's counts. Each bucket spans ten percentage points, and the last has the full scores.
fn buckets(counts: &[u32], has_extra_credit: bool) -> Vec<Bucket> {
    let label = |at: usize| match at {
        10.. if has_extra_credit => "100% or more".into(),
        10.. => "100%".into(),
        at => format!("{} to {}%", at * 10, at * 10 + 10),
    };
    counts.iter().enumerate().map(|(at, count)| Bucket { label: label(at), count: u64::from(*count) }).collect()
}
