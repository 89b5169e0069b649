//! The check screen, which shows the full results of an attempt's automatic tests.

use crossterm::event::MouseEvent;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, REFRESH, Scope};
use lectern_tui_kit::placeholders;
use lectern_tui_kit::program::{Change, concerns};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Cx, Screen};
use lectern_tui_kit::shared::check;
use lectern_tui_kit::widgets::scroll::Scroll;
use ratatui::layout::Rect;

use crate::actions::CHECK_SCOPE;
use crate::effects::Message;
use crate::model::{AssignmentRef, Model};
use crate::program::Student;
use crate::screens::assignments::EVENTS;
use crate::screens::check_poller::CheckPoller;

/// A scrollable view of an attempt's test results.
pub struct CheckScreen {
    assignment_ref: AssignmentRef,
    attempt: u32,
    check: CheckPoller,
    scroll: Scroll,
}

impl CheckScreen {
    /// Creates the screen for a check that is already loaded.
    pub fn new(assignment_ref: AssignmentRef, check: v1::Check) -> Self {
        Self { assignment_ref, attempt: check.attempt, check: CheckPoller::known(check), scroll: Scroll::default() }
    }

    fn load(&mut self, cx: &mut Cx<'_, Student>) {
        self.check.load(&self.assignment_ref, self.attempt, cx);
    }
}

impl Screen<Student> for CheckScreen {
    fn scope(&self) -> &'static Scope {
        &CHECK_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "tests".into()
    }

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        if *action == REFRESH {
            self.load(cx);
            return true;
        }
        self.scroll.act(action)
    }

    fn mouse(&mut self, event: MouseEvent, _cx: &mut Cx<'_, Student>) {
        self.scroll.mouse(event);
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        self.check.received(request, message, &self.assignment_ref, self.attempt, cx);
    }

    fn changed(&mut self, change: &Change, cx: &mut Cx<'_, Student>) {
        if concerns(change, None, EVENTS) {
            self.load(cx);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let area = canvas.pane(area, &format!("Tests of attempt {}", self.attempt), true);
        let Some(area) = placeholders::draw_load_state(self.check.remote(), "the result", area, canvas) else { return };
        let Some(found) = self.check.value() else { return };
        let lines = check::lines(found, false, area.width, canvas.ctx);
        self.scroll.view(lines.len(), |at| lines[at].clone(), area, canvas);
    }
}
