//! The statistics screen, for an assignment's scores or a course's total grades.

use lectern_client::WatchItem;
use lectern_proto::v1;
use lectern_text::format;
use lectern_tui_kit::action::{Action, REFRESH, Scope};
use lectern_tui_kit::live_query::LiveQuery;
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::Screen;
use lectern_tui_kit::widgets::chart::{Bucket, histogram};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::keys::STATISTICS_SCOPE;
use crate::app::effects::{Effect, Message, Read};
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::{Cx, Instructor};
use crate::ui::labels;

/// Shows summary statistics and a histogram of scores.
pub struct StatisticsScreen {
    /// The assignment to show. If its slug is empty, the screen shows the whole course.
    hw: AssignmentRef,
    value: LiveQuery<v1::GetStatisticsResponse>,
}

impl StatisticsScreen {
    /// Creates the screen for an assignment, or for the whole course if the assignment slug is empty.
    pub fn new(hw: AssignmentRef) -> Self {
        Self { hw, value: LiveQuery::default() }
    }

    fn load(&mut self, cx: &mut Cx<'_>) {
        self.value.load(cx, Effect::Read(Read::Statistics(self.hw.clone())));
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
        let possible = (!self.is_whole_course()).then(|| lectern_text::with_points(stats.points_possible));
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
    fn scope(&self) -> &'static Scope {
        &STATISTICS_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        if self.is_whole_course() { "statistics".into() } else { format!("statistics of {}", self.hw.assignment) }
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn resumed(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        if *action == REFRESH {
            self.load(cx);
        }
        *action == REFRESH
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_>) {
        let Message::Statistics(result) = message else { return };
        self.value.finish(request, result);
        if self.value.is_stale() {
            self.load(cx);
        }
    }

    fn changed(&mut self, change: &WatchItem, cx: &mut Cx<'_>) {
        use v1::EventKind::{Assignment, Enrollment, Grade, Grading};
        if concerns(change, cx.model.course_id(&self.hw.course), &[Assignment, Enrollment, Grade, Grading]) {
            self.load(cx);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let title = if self.is_whole_course() {
            format!("{}, current grades", self.hw.course)
        } else {
            format!("{}/{}", self.hw.course, self.hw.assignment)
        };
        let inner = canvas.pane(area, &title, true);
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
            histogram(&buckets(&stats.histogram), below, canvas);
        }
    }
}

/// Labels the histogram's counts. Each bucket spans ten percentage points.
fn buckets(counts: &[u32]) -> Vec<Bucket> {
    let label = |at: usize| match at {
        10.. => "100 % and more".into(),
        at => format!("{} to {} %", at * 10, at * 10 + 10),
    };
    counts.iter().enumerate().map(|(at, count)| Bucket { label: label(at), count: u64::from(*count) }).collect()
}
