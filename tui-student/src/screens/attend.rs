//! The form in which a student records their attendance at a lecture or lab, by entering the code shown in the room.

use lectern_cli::coursework::attendance;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, BACK, SEND, Scope};
use lectern_tui_kit::mutation::Mutation;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Cx, Screen, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::{Outcome, Part};
use ratatui::layout::Rect;

use crate::actions::ATTEND_SCOPE;
use crate::effects::{Effect, Message};
use crate::model::Model;
use crate::program::Student;

/// Asks for the room code.
pub struct AttendScreen {
    form: Form,
    sending: Mutation<v1::CheckInRequest>,
}

impl Default for AttendScreen {
    fn default() -> Self {
        let field = Field::text("code", "Room code").required().hint("the six digits that the staff show");
        Self { form: Form::new([field]), sending: Mutation::default() }
    }
}

impl AttendScreen {
    fn send(&mut self, cx: &mut Cx<'_, Student>) {
        let code: String = self.form.text("code").chars().filter(char::is_ascii_digit).collect();
        // The server rate-limits wrong codes, so don't waste a try on a code of the wrong length.
        if code.len() != 6 {
            self.form.set_error("code", "A room code has six digits.");
            return;
        }
        let request = v1::CheckInRequest { course: String::new(), code };
        let key = self.sending.key(&request);
        self.sending.start(cx.request(Effect::CheckIn { key, request }));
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
        (*action == SEND && self.sending.is_under_way()).then(|| "Still sending.".into())
    }

    fn opened(&mut self, _cx: &mut Cx<'_, Student>) {}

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

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        if let Message::CheckedIn(answer) = message
            && let Some(done) = self.sending.finish(request, answer)
        {
            cx.pop();
            cx.toast(Tone::Good, attendance::describe_check_in(&done));
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, "Check in to a lecture or lab", true);
        let failure = self.sending.failure().map(|failure| format!("NOT checked in: {}", failure.sentence()));
        let bad = canvas.ctx.theme.bad;
        let below = canvas.header(inner, failure.iter().flat_map(|it| text::wrapped(it, inner.width, bad)));
        self.form.view(below, canvas, true);
    }
}
