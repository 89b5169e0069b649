//! The screen that shows how a change to the grading rules affects grades, and asks the user to confirm the change.

use lectern_tui_kit::action::{Action, BACK};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Event, Screen, UserInput};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{ANSWER_NO, ANSWER_YES, CONSENT_SCOPE};
use super::review::{self, Row};
use crate::app::model::Model;
use crate::app::program::{Cx, Instructor};
use crate::rule_change::{Answer, Prompt};

/// Explains why a student with an A can have an F, and why a final grade can be blank although it changes.
const FINAL_NOTE: &str = "Final grades count missing work as 0. Not all their changes are listed.";

/// Asks the user to confirm a pending change to the grading rules. Leaving the screen cancels the change.
pub struct ConsentScreen {
    prompt: Prompt,
    table: Table<Row>,
    has_rows: bool,
}

impl ConsentScreen {
    pub fn new(prompt: Prompt) -> Self {
        let key = |row: &Row| format!("{} {}", row.username, row.detail);
        let mut table = Table::new(columns(), key, "No row matches.").extra_filter_text(|row| row.username.clone());
        let rows = prompt.question.impact.as_ref().map_or_default(review::rows);
        let has_rows = !rows.is_empty();
        table.set_rows(rows);
        Self { prompt, table, has_rows }
    }
}

fn columns() -> Vec<Column<Row>> {
    vec![
        Column::new("student", Width::Fixed(12), |row: &Row, _| {
            if row.is_continuation { Line::default() } else { Line::raw(row.username.clone()) }
        }),
        Column::new("current grade", Width::Fill(2), |row: &Row, _| Line::raw(row.current_grade.clone()))
            .min_width(13)
            .shown_if(|rows| rows.iter().any(|row| !row.current_grade.is_empty())),
        Column::new("final grade", Width::Fill(1), |row: &Row, _| Line::raw(row.final_grade.clone()))
            .min_width(11)
            .shown_if(|rows| rows.iter().any(|row| !row.final_grade.is_empty())),
        Column::new("change", Width::Fill(3), |row: &Row, _| Line::raw(row.detail.clone()))
            .min_width(20)
            .shown_if(|rows| rows.iter().any(|row| !row.detail.is_empty())),
    ]
}

impl Screen<Instructor> for ConsentScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&CONSENT_SCOPE, self.prompt.question.title().to_lowercase())
    }

    fn on(&mut self, event: Event<'_, Instructor>, _cx: &mut Cx<'_>) {
        // Cancels the change. The program waits for pending changes before it exits, so an unanswered question would block
        // the exit.
        if let Event::Quit = event {
            self.prompt.answer(Answer::Cancel);
        }
    }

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

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.table)
    }

    fn input(&mut self, input: UserInput<'_>, _cx: &mut Cx<'_>) {
        input.give_to(self.part());
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.text_pane(area, self.prompt.question.title(), true);
        let (question, theme) = (&self.prompt.question, canvas.ctx.theme);
        let mut lines: Vec<Line<'static>> = Vec::new();
        if let Some(impact) = &question.impact {
            lines.extend(text::wrapped(&format!("Grades: {}.", impact.summary()), inner.width, theme.title));
        }
        lines.extend(text::wrapped(&question.text, inner.width, theme.warn));
        let choices = [
            Some(format!("{ANSWER_YES} {}", question.yes)),
            question.no.map(|no| format!("{ANSWER_NO} {no}")),
            Some(format!("{BACK} cancel")),
        ];
        lines.extend(canvas.ctx.facts(choices.iter().flatten().map(|choice| canvas.ctx.key_hint(choice)), inner.width));
        if question.impact.as_ref().is_some_and(|impact| impact.letters > 0) {
            lines.extend(text::wrapped(FINAL_NOTE, inner.width, theme.dim));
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
