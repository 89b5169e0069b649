//! The screen that shows how a change to the grading rules affects grades, and asks the user to confirm the change.

use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::Screen;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::widgets::{Outcome, Part};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{ANSWER_NO, ANSWER_YES, CONSENT_SCOPE};
use crate::app::effects::Message;
use crate::app::model::Model;
use crate::app::program::{Cx, Instructor};
use crate::rule_change::{Answer, Prompt};

/// Explains why a student with an A can be listed as `F becomes D`.
const LETTERS_NOTE: &str = "If the current grade stays, a row shows the final grade, with missing work as 0.";

/// The student, the assignment or the kind of grade, and the change, such as `9 becomes 7`.
type Row = [String; 3];

/// Asks the user to confirm a pending change to the grading rules. Leaving the screen cancels the change.
pub struct ConsentScreen {
    prompt: Prompt,
    table: Table<Row>,
    has_rows: bool,
}

impl ConsentScreen {
    /// Creates the screen.
    pub fn new(prompt: Prompt) -> Self {
        let columns = vec![
            Column::new("student", Width::Fill(2), |row: &Row, _| Line::raw(row[0].clone())),
            Column::new("grade", Width::Fixed(13), |row: &Row, _| Line::raw(row[1].clone())).drop_order(1),
            Column::new("change", Width::Fill(3), |row: &Row, _| Line::raw(row[2].clone())),
        ];
        let mut table = Table::new(columns, |row: &Row| format!("{} {}", row[0], row[1]), "No row matches.");
        let rows = prompt.question.impact.as_ref().map(crate::rule_change::Impact::rows).unwrap_or_default();
        let has_rows = !rows.is_empty();
        table.set_rows(rows);
        Self { prompt, table, has_rows }
    }
}

impl Screen<Instructor> for ConsentScreen {
    fn scope(&self) -> &'static Scope {
        &CONSENT_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        self.prompt.question.title().to_lowercase()
    }

    fn opened(&mut self, _cx: &mut Cx<'_>) {}

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        self.prompt.answer(match *action {
            ANSWER_YES => Answer::Yes,
            ANSWER_NO if self.prompt.question.no.is_some() => Answer::No,
            ANSWER_NO => Answer::Cancel,
            _ => return self.table.act(action),
        });
        cx.pop();
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(&self.table)
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.table)
    }

    fn on_outcome(&mut self, _outcome: Outcome, _cx: &mut Cx<'_>) {}

    fn received(&mut self, _request: RequestId, _message: Message, _cx: &mut Cx<'_>) {}

    /// Cancels the change. The program waits for pending changes before it exits, so an unanswered question would block
    /// the exit.
    fn on_quit(&mut self, _cx: &mut Cx<'_>) {
        self.prompt.answer(Answer::Cancel);
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, self.prompt.question.title(), true);
        let (question, theme) = (&self.prompt.question, canvas.ctx.theme);
        let mut lines: Vec<Line<'static>> = Vec::new();
        if let Some(impact) = &question.impact {
            lines.extend(text::wrapped(&format!("Grades: {}.", impact.summary()), inner.width, theme.title));
        }
        lines.extend(text::wrapped(&text::clean(&question.text), inner.width, theme.warn));
        let choices =
            [Some(format!("y {}", question.yes)), question.no.map(|no| format!("n {no}")), Some("esc cancel".into())];
        lines.extend(canvas.ctx.facts(choices.into_iter().flatten(), inner.width));
        if question.impact.as_ref().is_some_and(|impact| impact.letters > 0) {
            lines.extend(text::wrapped(LETTERS_NOTE, inner.width, theme.dim));
        }
        // Don't use `Canvas::header`, which limits the text to half of the area. On a small screen, the question
        // matters more than the table.
        let used = u16::try_from(lines.len() + 1).unwrap_or(u16::MAX).min(inner.height);
        canvas.lines(inner, lines);
        if self.has_rows {
            self.table.view(Rect { y: inner.y + used, height: inner.height - used, ..inner }, canvas, true);
        }
    }
}
