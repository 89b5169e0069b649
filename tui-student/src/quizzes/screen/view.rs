//! Draws a quiz attempt: a header with the timer and status, a status mark for each question, and the current question.

use lectern_proto::v1;
use lectern_proto::v1::ItemKind;
use lectern_tui_kit::action::BACK;
use lectern_tui_kit::overflow::AtMost as _;
use lectern_tui_kit::quiz::essay;
use lectern_tui_kit::quiz::field::Field;
use lectern_tui_kit::quiz::question_view::QuestionView;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::sheet::{SaveState, is_answered, is_open};
use super::take::QuizAttemptScreen;
use crate::ui::header;

/// The timer shows seconds when the remaining time is at most this long.
const SHOW_SECONDS_MS: i64 = 5 * 60_000;
/// The width of a question's status mark, including the space after it.
const MARK_WIDTH: usize = 2;

/// Returns the time of the next change to the timer's text. The text changes every minute, and every second near the
/// end.
pub fn timer_changes_at(end_ms: i64, now_ms: i64) -> i64 {
    let left = end_ms - now_ms;
    let step = if left > SHOW_SECONDS_MS { 60_000 } else { 1_000 };
    now_ms + left.rem_euclid(step) + 1
}

/// Formats the remaining time, such as `45 min left` or `1:01 left`.
pub fn time_left(end_ms: i64, now_ms: i64) -> String {
    let left = end_ms - now_ms;
    if left < 0 {
        return "time is up".into();
    }
    let seconds = left / 1_000;
    if left <= SHOW_SECONDS_MS {
        return format!("{}:{:02} left", seconds / 60, seconds % 60);
    }
    let minutes = seconds / 60;
    if minutes < 120 { format!("{minutes} min left") } else { format!("{} h {} min left", minutes / 60, minutes % 60) }
}

/// Draws the attempt's header and current question.
pub fn draw(screen: &QuizAttemptScreen, area: Rect, canvas: &mut Canvas<'_>) {
    let Some(attempt) = &screen.attempt else { return };
    let below = header::draw(header_lines(screen, attempt, area, canvas.ctx), area, canvas);
    if attempt.questions.is_empty() {
        let ending = if attempt.timed_out { "Time ran out, and your saved answers were submitted. " } else { "" };
        let message = format!("{ending}The questions and their results are not shown.");
        return canvas.lines(below, text::wrapped(&message, below.width, canvas.ctx.theme.dim));
    }
    draw_question(screen, attempt.questions.len(), below, canvas);
}

/// Returns the header: the quiz's title, the attempt's status and a status mark for each question.
fn header_lines(
    screen: &QuizAttemptScreen,
    attempt: &v1::QuizAttempt,
    area: Rect,
    ctx: &RenderContext,
) -> Vec<Line<'static>> {
    let theme = ctx.theme;
    let mut first = vec![Span::styled(attempt.title.clone(), theme.title)];
    first.extend(attempt.exam.then(|| Span::styled("exam", theme.warn)));
    let second = if is_open(attempt) {
        let left = match attempt.ends_at_ms {
            // The attempt may not be over, because the cluster extends it by any time lost to an outage. Only the
            // cluster knows whether there was an outage.
            Some(end) if end < ctx.now_ms && screen.save_error.is_some() => {
                "time is up, unless the server was down".into()
            }
            Some(end) => time_left(end, ctx.now_ms),
            None => "no time limit".into(),
        };
        let is_ending_soon = attempt.ends_at_ms.is_some_and(|end| end - ctx.now_ms <= SHOW_SECONDS_MS);
        let answered = attempt.questions.iter().filter(|question| is_answered(screen.sheet.answer(question))).count();
        vec![
            Span::styled(left, if is_ending_soon { theme.bad } else { theme.info }),
            Span::raw(format!("{answered} of {} answered", attempt.questions.len())),
            save_status(screen, ctx),
        ]
    } else {
        let how = if attempt.timed_out { "timed out" } else { "submitted" };
        let why = if attempt.waits_for_marking > 0 { "not graded yet" } else { "the score is not shown" };
        let score = attempt.score.map_or_else(
            || why.into(),
            |score| {
                format!("{} of {}", text::points(score), lectern_frontend::text::with_points(attempt.points_possible))
            },
        );
        vec![
            Span::styled(score, theme.title),
            Span::raw(format!("{how} {}", ctx.optional_time(attempt.completed_at_ms))),
        ]
    };
    let to_lines =
        |facts: Vec<Span<'static>>| ctx.facts(facts, area.width).at_most(header::max_lines_per_group(area), ctx);
    let marks = (!attempt.questions.is_empty()).then(|| status_marks(screen, attempt, area.width, ctx));
    to_lines(first).chain(to_lines(second)).chain(marks).collect()
}

fn save_status(screen: &QuizAttemptScreen, ctx: &RenderContext) -> Span<'static> {
    let theme = ctx.theme;
    if let Some(number) = screen.first_refused() {
        return Span::styled(format!("answer {number} is NOT saved"), theme.bad);
    }
    if let Some(partial) = &screen.partial_order {
        let total = screen.question().map_or(0, |question| question.options.len());
        return Span::styled(format!("{} of {total} in order, no answer yet", partial.chosen.len()), theme.warn);
    }
    match (&screen.save_error, screen.sheet.all_saved(), screen.input.is_some()) {
        (Some(failure), false, _) => {
            Span::styled(format!("NOT saved yet: {}", placeholders::failure_message(failure)), theme.bad)
        }
        (_, false, _) => Span::styled("saving", theme.warn),
        (_, true, true) if screen.is_essay() => {
            Span::styled(ctx.key_hint(&format!("press {BACK} when done")), theme.info)
        }
        (_, true, true) => Span::styled("press enter when done", theme.info),
        (_, true, false) => Span::styled("all answers are saved", theme.good),
    }
}

/// Returns a question's status mark. If the question has a result, the mark shows that result. Otherwise the mark shows
/// whether the answer is saved.
fn status_mark(screen: &QuizAttemptScreen, question: &v1::Question, ctx: &RenderContext) -> Span<'static> {
    let (glyphs, theme) = (ctx.glyphs, ctx.theme);
    if let Some(result) = &question.result {
        return match (result.dropped, result.right) {
            _ if result.waits => Span::styled(glyphs.pending, theme.warn),
            (true, _) => Span::styled(glyphs.dash, theme.dim),
            (false, true) => Span::styled(glyphs.done, theme.good),
            (false, false) if question.kind() == ItemKind::Essay && result.score > 0 => {
                Span::styled(glyphs.done, theme.warn)
            }
            (false, false) => Span::styled(glyphs.failed, theme.bad),
        };
    }
    match screen.sheet.save_state(question) {
        SaveState::Unanswered if ctx.plain => Span::raw(" "),
        SaveState::Unanswered => Span::styled("○", theme.dim),
        SaveState::Saved if ctx.plain => Span::raw(glyphs.done),
        SaveState::Saved => Span::styled("●", theme.good),
        SaveState::Saving => Span::styled(glyphs.pending, theme.warn),
        SaveState::Refused => Span::styled(glyphs.failed, theme.bad),
    }
}

/// Returns a line with as many of the questions' status marks as fit. The current question's mark is always included.
/// In plain mode, the marks are numbered for screen readers: `1ok 2 3..`.
fn status_marks(
    screen: &QuizAttemptScreen,
    attempt: &v1::QuizAttempt,
    width: u16,
    ctx: &RenderContext,
) -> Line<'static> {
    let capacity = (usize::from(width) / if ctx.plain { 5 } else { MARK_WIDTH }).max(1);
    let first = (screen.question_index + 1).saturating_sub(capacity);
    let spans = attempt.questions.iter().enumerate().skip(first).take(capacity).flat_map(|(at, question)| {
        let style = if at == screen.question_index {
            ctx.theme.selected_unfocused.patch(ctx.theme.accent)
        } else {
            Style::new()
        };
        let number = if ctx.plain { question.number.to_string() } else { String::new() };
        let mark = status_mark(screen, question, ctx);
        [Span::styled(number, style), Span::styled(mark.content, mark.style.patch(style)), Span::raw(" ")]
    });
    Line::from(spans.collect::<Vec<_>>())
}

fn draw_question(screen: &QuizAttemptScreen, count: usize, area: Rect, canvas: &mut Canvas<'_>) {
    let Some(question) = screen.question() else { return };
    let question_view = QuestionView {
        answer: screen.displayed_answer(question),
        cursor: screen.cursor,
        input: screen.input.as_ref().and_then(Field::line),
        ..QuestionView::in_quiz(question, count)
    };
    if question.kind() == ItemKind::Essay {
        let editor = screen.input.as_ref().and_then(Field::editor);
        return essay::view(&question_view, editor, &screen.scroll, area, canvas);
    }
    question_view.view(&screen.scroll, area, canvas);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timer_shows_seconds_near_the_end() {
        for (left, expected) in [
            (3 * 3_600_000, "3 h 0 min left"),
            (45 * 60_000 + 59_000, "45 min left"),
            (5 * 60_000, "5:00 left"),
            (61_500, "1:01 left"),
            (0, "0:00 left"),
            (-1, "time is up"),
        ] {
            assert_eq!(time_left(left, 0), expected);
        }
    }

    #[test]
    fn timer_redraws_only_when_text_changes() {
        for left in [10 * 60_000_i64, 10 * 60_000 + 1, 299_999, 1_500, 1_000, 0] {
            let at = timer_changes_at(left, 0);
            assert!(at > 0 && time_left(left, at) != time_left(left, at - 1), "{left}: {at}");
            assert_eq!(time_left(left, at - 1), time_left(left, 0), "{left}: the text is unchanged until the redraw");
        }
    }
}
