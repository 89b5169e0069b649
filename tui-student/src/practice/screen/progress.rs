//! Draws levels, and the progress of a round.

use lectern_frontend::features::quizzes::rounds::{ANSWERS_FOR_LEVEL, Topic, describe_state, short_level};
use lectern_proto::v1::{self, ExplanationStyle};
use lectern_tui_kit::render_context::RenderContext;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

const METER_WIDTH: u8 = 10;
/// The most columns that [`level`] takes.
pub(super) const LEVEL_WIDTH: u16 = 25;

/// Returns a level as a meter and words. Before there is a level, the meter shows the way to it.
pub(super) fn level(mastery: &v1::TopicMastery, ctx: &RenderContext) -> Line<'static> {
    let style = level_style(mastery, ctx);
    let (part, whole) = mastery.percent.map_or((mastery.answers, ANSWERS_FOR_LEVEL), |percent| (percent, 100));
    let mut spans = ctx.meter(part.into(), whole.into(), METER_WIDTH, style).to_vec();
    spans.push(Span::styled(format!(" {}", short_level(mastery)), style));
    Line::from(spans)
}

fn level_style(mastery: &v1::TopicMastery, ctx: &RenderContext) -> Style {
    match mastery.style() {
        _ if mastery.percent.is_none() => ctx.theme.dim,
        ExplanationStyle::WorkedExample => ctx.theme.warn,
        ExplanationStyle::Questions => ctx.theme.good,
        ExplanationStyle::Hints | ExplanationStyle::Unspecified => ctx.theme.info,
    }
}

/// Says what is due in a topic.
pub(super) fn state(topic: &Topic, ctx: &RenderContext) -> Line<'static> {
    let is_due = topic.practice.as_ref().is_some_and(|it| it.review_due || (topic.is_next && !it.done_for_today));
    Line::styled(describe_state(topic, |ms| day(ms, ctx)), if is_due { ctx.theme.accent } else { ctx.theme.dim })
}

/// Formats a day, such as `Thu 7 Jan`.
pub(super) fn day(ms: i64, ctx: &RenderContext) -> String {
    lectern_frontend::text::in_zone(ms, "%a %-d %b", ctx.zone.clone())
}

/// Returns a mark for each question of a round. With `is_asking`, the first unanswered one stands out.
pub(super) fn marks(round: &v1::PracticeRound, is_asking: bool, ctx: &RenderContext) -> Line<'static> {
    let mut spans = Vec::new();
    for place in 0..round.size as usize {
        spans.extend((place > 0).then(|| Span::raw(" ")));
        spans.push(match round.results.get(place) {
            Some(true) => Span::styled(ctx.glyphs.done, ctx.theme.good),
            Some(false) => Span::styled(ctx.glyphs.failed, ctx.theme.bad),
            None if is_asking && place == round.results.len() => Span::styled(ctx.glyphs.unread, ctx.theme.accent),
            None => Span::styled(if ctx.plain { "." } else { "○" }, ctx.theme.dim),
        });
    }
    Line::from(spans)
}
