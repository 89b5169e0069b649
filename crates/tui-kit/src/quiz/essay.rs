//! Draws an essay question, with the prompt above the answer.

use ratatui::layout::Rect;
use ratatui::text::Line;

use super::question_view::QuestionView;
use super::scroll::QuestionScroll;
use crate::render_context::{Canvas, RenderContext};
use crate::text;
use crate::widgets::editor::Editor;
use crate::widgets::markdown;

/// Draws an essay question. While the student is writing, the editor gets at least half of the height.
pub fn view(
    shown: &QuestionView<'_>,
    editor: Option<&Editor>,
    scroll: &QuestionScroll,
    area: Rect,
    canvas: &mut Canvas<'_>,
) {
    let (area, width) = shown.view_frame(area, canvas);
    let theme = canvas.ctx.theme;
    let mut lines = markdown::question(shown.backticks, &shown.question.prompt, width.into(), theme.text, canvas.ctx);
    lines.extend(text::wrapped(&shown.instruction, width, theme.dim));

    if let Some(editor) = editor {
        let below = scroll.view(&lines, area.height / 2, area, canvas);
        editor.view(Rect { width, ..below }, canvas, true);
    } else {
        lines.extend(answer_lines(shown, width, canvas.ctx));
        scroll.view(&lines, area.height, area, canvas);
    }
}

/// Formats the student's answer, followed by the grading result if there is one.
fn answer_lines(shown: &QuestionView<'_>, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let theme = ctx.theme;
    let answer = shown.answer.map_or_default(|answer| answer.text.clone());
    let mut lines = vec![Line::default()];
    if answer.trim().is_empty() {
        lines.push(Line::styled("No answer.", theme.dim));
    }
    lines.extend(answer.trim_end().lines().flat_map(|line| text::wrapped(line, width, theme.text)));
    if let Some((result_lines, right)) = &shown.result {
        let style = if *right { theme.good } else { theme.warn };
        lines.push(Line::default());
        lines.extend(result_lines.iter().flat_map(|line| text::wrapped(line, width, style)));
    }
    lines
}
