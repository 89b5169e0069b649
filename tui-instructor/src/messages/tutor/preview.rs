//! The screen that shows the tutor's answers to a weak and a strong student.

use lectern_frontend::features::messages::tutor::answer_labels;
use lectern_proto::v1;
use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Event, Screen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form, Kind};
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::widgets::{Part, markdown};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::{Persona, Preview, preview_text};
use crate::app::model::Model;
use crate::app::{Cx, FormScreen, Instructor};
use crate::ui::keys::DETAIL_SCOPE;

/// Returns the form that asks for the question to preview.
pub fn form(course: &str, assignment: &str, question: &str) -> FormScreen {
    let form = Form::new([
        Field::text("question", "Question").value(question).required().hint("as a student would ask it"),
        Field::picker("assignment", "Assignment", Kind::Assignments.of(course))
            .value(assignment)
            .hint("empty: a question about the course"),
    ]);
    let course = course.to_owned();
    FormScreen::opening("Preview the tutor".into(), "the question", form, move |form| {
        let query = Preview {
            course: course.clone(),
            assignment: form.text("assignment"),
            question: form.text("question"),
            persona: Persona::Weak,
        };
        Ok(PreviewScreen { query, asking: Ticket::default(), answers: Vec::new(), scroll: Scroll::default() })
    })
    .note("Only you see a preview. To guide the tutor, write tutor notes in the course's or assignment's settings.")
}

struct PreviewScreen {
    query: Preview,
    asking: Ticket<v1::ThreadMessage>,
    /// The answers so far, in the order of `Persona::ALL`.
    answers: Vec<Result<v1::ThreadMessage, Failure>>,
    scroll: Scroll,
}

impl PreviewScreen {
    /// The tutor takes one question from a user at a time.
    fn ask_next(&mut self, cx: &mut Cx<'_>) {
        if let Some(&persona) = Persona::ALL.get(self.answers.len()) {
            self.asking = cx.fetch(Preview { persona, ..self.query.clone() });
        }
    }
}

impl Screen<Instructor> for PreviewScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&DETAIL_SCOPE, "preview")
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Opened => self.ask_next(cx),
            Event::Answered => {
                if let Some(answer) = self.asking.take() {
                    self.answers.push(answer);
                    self.ask_next(cx);
                }
            }
            _ => {}
        }
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.scroll)
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let area = canvas.text_pane(area, &self.query.question, true);
        let mut lines = Vec::new();
        let mut previous = None;
        for (at, persona) in Persona::ALL.iter().enumerate() {
            let answer = self.answers.get(at);
            let heading = Line::styled(format!("To a {} student", persona.name()), ctx.theme.accent);
            let labels =
                answer.into_iter().flatten().flat_map(answer_labels).map(|label| Line::styled(label, ctx.theme.dim));
            lines.extend(ctx.facts(std::iter::once(heading).chain(labels), area.width));

            match answer {
                Some(Ok(message)) => {
                    lines.extend(markdown::generated(preview_text(message, previous), area.width, ctx));
                    previous = Some(message);
                }
                Some(Err(failure)) => {
                    lines.extend(text::wrapped(&failure.sentence(), area.width, ctx.theme.bad));
                }
                None => lines.push(Line::styled("Waiting for the tutor.", ctx.theme.dim)),
            }
            lines.push(Line::default());
        }
        self.scroll.view(lines.len(), |at| lines[at].clone(), area, canvas);
    }
}
