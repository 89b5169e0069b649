//! Helps grade written quiz answers. Shows the selected question's prompt, and finds the student's answer to that
//! question in the submission.

use lectern_proto::v1::CriterionMark;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::text;
use ratatui::text::Line;

use super::GradingScreen;
use crate::app::model::Model;

impl GradingScreen {
    /// Returns the quiz question being graded.
    fn question<'m>(&self, model: &'m Model) -> Option<&'m CriterionMark> {
        let criterion = self.criterion(model)?;
        let sheet = model.grading.sheet(&self.work_ref()).filter(|sheet| sheet.answers().is_some())?;
        sheet.saved_mark(&criterion.key)
    }

    /// Renders the selected question's title and prompt in at most `max_lines` lines.
    pub(super) fn prompt_lines(
        &self,
        model: &Model,
        width: u16,
        max_lines: usize,
        ctx: &RenderContext,
    ) -> Vec<Line<'static>> {
        let Some(question) = self.question(model) else { return Vec::new() };
        let prompt = format!("{}: {}", question.title, question.prompt);
        let mut lines: Vec<_> = prompt.lines().flat_map(|line| text::wrapped(line, width, ctx.theme.info)).collect();
        if lines.len() > max_lines {
            lines.truncate(max_lines.saturating_sub(1));
            lines.push(Line::styled(ctx.glyphs.ellipsis, ctx.theme.info));
        }
        lines
    }

    /// Returns the 1-based line where the answer to the selected question starts. The line is returned only once per
    /// selection, so that the view scrolls there only once.
    pub(super) fn take_answer_line(&self, body: &str, model: &Model) -> Option<usize> {
        let question = self.question(model).filter(|_| self.scroll_to_answer.take())?;
        find_answer_line(body, question.question)
    }
}

/// Returns the 1-based number of the line that starts with the question's number. The remaining lines of each answer
/// are indented, so they can't be mistaken for the start of an answer.
fn find_answer_line(body: &str, question: u32) -> Option<usize> {
    let prefix = format!("{question}. ");
    body.lines().position(|line| line.starts_with(&prefix)).map(|at| at + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nested_lists_are_ignored_when_searching_for_an_answer() {
        let body = "1. 2\n2. Three things:\n   3. the last\n3. Because.\n";
        assert_eq!((find_answer_line(body, 3), find_answer_line(body, 4)), (Some(4), None));
    }
}
