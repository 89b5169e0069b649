//! Draws an essay question, with the prompt above the answer.

use lectern_cli::quiz::describe_result;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::markdown;
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::field::Field;
use super::question_view::{MAX_TEXT_WIDTH, MIN_FRAMED_HEIGHT};
use super::take::QuizAttemptScreen;
use lectern_proto::v1;

/// Draws an essay question. While the student is writing, the editor gets at least half of the height.
pub fn view(
    screen: &QuizAttemptScreen,
    question: &v1::Question,
    (title, instruction): (&str, &str),
    area: Rect,
    canvas: &mut Canvas<'_>,
) {
    let area = if area.height >= MIN_FRAMED_HEIGHT { canvas.pane(area, title, true) } else { area };
    let area = Rect { width: area.width.min(MAX_TEXT_WIDTH), ..area };
    let theme = canvas.ctx.theme;
    let mut lines = markdown::question(&question.prompt, area.width.into(), theme.text, canvas.ctx);
    lines.extend(text::wrapped(instruction, area.width, theme.dim));
    let Some(editor) = screen.input.as_ref().and_then(Field::editor) else {
        lines.extend(answer_lines(screen, question, area.width, canvas.ctx));
        return screen.essay_scroll.view(lines.len(), |at| lines[at].clone(), area, canvas);
    };
    let max_prompt_lines = usize::from(area.height / 2);
    if lines.len() > max_prompt_lines {
        lines.truncate(max_prompt_lines.saturating_sub(1));
        lines.push(Line::styled("Press esc to read the whole question.", theme.warn));
    }
    let used = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(area.height / 2);
    canvas.lines(Rect { height: used, ..area }, lines);
    editor.view(Rect { y: area.y + used, height: area.height - used, ..area }, canvas, true);
}

/// Formats the student's answer, followed by the grading result if there is one.
fn answer_lines(
    screen: &QuizAttemptScreen,
    question: &v1::Question,
    width: u16,
    ctx: &RenderContext,
) -> Vec<Line<'static>> {
    let theme = ctx.theme;
    let answer = screen.displayed_answer(question).map(|answer| text::clean_body(&answer.text)).unwrap_or_default();
    let mut lines = vec![Line::default()];
    if answer.trim().is_empty() {
        lines.push(Line::styled("No answer.", theme.dim));
    }
    lines.extend(answer.trim_end().lines().flat_map(|line| text::wrapped(line, width, theme.text)));
    if let Some(result) = &question.result {
        let style = if result.right { theme.good } else { theme.warn };
        lines.push(Line::default());
        let result_lines = describe_result(result, &question.options, true);
        lines.extend(result_lines.iter().flat_map(|line| text::wrapped(line, width, style)));
    }
    lines
}
