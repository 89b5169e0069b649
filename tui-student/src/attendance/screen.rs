//! The form in which a student records their attendance at a lecture or lab, by entering the code shown in the room.

use lectern_frontend::features::coursework::attendance;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, BACK, SEND, Scope};
use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Cx, Screen, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::{Outcome, Part};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::ATTEND_SCOPE;
use crate::app::model::Model;
use crate::app::program::Student;

/// Asks for the room code.
pub struct AttendScreen {
    form: Form,
    sending: Ticket<v1::CheckInResponse>,
    failure: Option<Failure>,
}

impl Default for AttendScreen {
    fn default() -> Self {
        let field = Field::text("code", "Room code").required().hint("the six digits that the staff show");
        Self { form: Form::new([field]), sending: Ticket::default(), failure: None }
    }
}

impl AttendScreen {
    fn header(&self, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let failure = self.failure.as_ref().map(|failure| format!("NOT checked in: {}", failure.sentence()));
        failure.iter().flat_map(|it| text::wrapped(it, width, ctx.theme.bad)).collect()
    }

    fn send(&mut self, cx: &mut Cx<'_, Student>) {
        let code: String = self.form.text("code").chars().filter(char::is_ascii_digit).collect();
        // The server rate-limits wrong codes, so don't waste a try on a code of the wrong length.
        if code.len() != 6 {
            self.form.set_error("code", "A room code has six digits.");
            return;
        }

        self.failure = None;
        self.sending = cx.apply(super::check_in(code));
    }
}

impl Screen<Student> for AttendScreen {
    fn scope(&self) -> &'static Scope {
        &ATTEND_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "attend".into()
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        (*action == SEND && self.sending.is_running()).then(|| "Still sending.".into())
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            SEND => self.send(cx),
            BACK => return false,
            _ => return self.form.act(action),
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(&self.form)
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.form)
    }

    fn on_outcome(&mut self, outcome: Outcome, cx: &mut Cx<'_, Student>) {
        if outcome == Outcome::Chosen {
            self.try_act(&SEND, cx);
        }
    }

    fn answered(&mut self, cx: &mut Cx<'_, Student>) {
        match self.sending.take() {
            Some(Ok(done)) => {
                cx.pop();
                cx.toast(Tone::Good, attendance::describe_check_in(&done));
            }
            Some(Err(failure)) => self.failure = Some(failure),
            None => {}
        }
    }

    fn popup_height(&self, width: u16, _area: Rect, ctx: &RenderContext) -> Option<u16> {
        self.form.popup_height(width, self.header(width - 2, ctx).len(), ctx)
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, "Check in to a lecture or lab", true);
        self.form.view_with_header(self.header(inner.width, canvas.ctx), inner, canvas);
    }
}
