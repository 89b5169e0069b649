//! Starts a student's clock from the assignment screen.

use lectern_frontend::features::coursework::timed;
use lectern_proto::v1;
use lectern_tui_kit::action::OPEN;
use lectern_tui_kit::operation::{Job, Ticket};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Confirm, Cx, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::line::LineInput;
use ratatui::layout::{Constraint, Layout, Rect};

use crate::app::model::AssignmentRef;
use crate::app::program::Student;

/// Stands in for the task until the student starts. It asks for the access code, or else for confirmation.
#[derive(Default)]
pub struct StartPrompt {
    /// The access code, while the student types it. A wrong one stays, so that they can correct it.
    pub code: Option<LineInput>,
    request: Ticket<()>,
}

impl StartPrompt {
    /// Returns true while the server's answer to the start is awaited.
    pub fn is_running(&self) -> bool {
        self.request.is_running()
    }

    /// Takes the next step: opens the field for the code, sends the code, or asks whether to start.
    pub fn advance(&mut self, name: &AssignmentRef, assignment: &v1::Assignment, cx: &mut Cx<'_, Student>) {
        if self.request.is_running() {
            return;
        }
        if !timed::is_in_window(assignment, cx.now_ms) {
            return cx.toast(Tone::Bad, "It is not open now.");
        }
        if self.code.is_none() && timed::clock(assignment).is_some_and(|clock| clock.needs_access_code) {
            self.code = Some(LineInput::default());
            return;
        }

        let job = match self.code.as_ref().map(LineInput::text) {
            Some(code) if code.trim().is_empty() => return cx.toast(Tone::Plain, "Type the access code first."),
            Some(code) => Job::save(timed::start_request(name, code)),
            None => Job::save(timed::start_request(name, "")).confirm(Confirm {
                question: format!("Start {name} now?"),
                consequence: timed::start_warning(assignment, cx.now_ms),
                yes: "start".into(),
            }),
        };
        self.request = cx.start(job.saying("Your time is running.").failing("Not started"));
    }

    /// Draws what starting means, below the field for the code if that is open.
    pub fn view(&self, assignment: &v1::Assignment, mut area: Rect, canvas: &mut Canvas<'_>) {
        if let Some(code) = &self.code {
            let [field, below] = Layout::vertical([Constraint::Length(1), Constraint::Fill(1)]).areas(area);
            code.view("Access code: ", field, canvas, true);
            area = below;
        }

        let ctx = canvas.ctx;
        let mut lines = Vec::new();
        if self.request.is_running() {
            lines.extend(text::wrapped("Waiting for the server to start your time.", area.width, ctx.theme.info));
        } else if timed::is_in_window(assignment, ctx.now_ms) {
            let hint = match self.code {
                Some(_) => "Type the code, and press enter to start your time.".into(),
                None => ctx.key_hint(&format!("Press {OPEN} to start your time and see the task.")),
            };
            lines.extend(text::wrapped(&hint, area.width, ctx.theme.title));
            lines.extend(text::wrapped(&timed::start_warning(assignment, ctx.now_ms), area.width, ctx.theme.text));
        } else {
            let message = "The task is shown once you start, and you can start only while it is open.";
            lines.extend(text::wrapped(message, area.width, ctx.theme.dim));
        }
        canvas.lines(area, lines);
    }
}
