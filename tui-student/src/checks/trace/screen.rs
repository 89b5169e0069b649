//! The screen on which a student steps through a trace, beside their code.

use std::cell::RefCell;

use crossterm::event::MouseEventKind;
use lectern_diagnosis::trace::Trace;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Cx, Event, Screen, UserInput};
use lectern_tui_kit::subject::{FailedTest, Subject};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;

use super::view::{self, CodeRows};
use super::{TracedTest, sentence};
use crate::app::model::Model;
use crate::app::program::Student;
use crate::checks::keys::{FIRST_STEP, LAST_STEP, STEP_BACK, STEP_FORWARD, STEP_OVER, TRACE_SCOPE, WRONG_STEP};

/// Shows one step of a trace at a time, starting where the wrong result appeared.
pub struct TraceScreen {
    failed: FailedTest,
    traced: Live<TracedTest>,
    /// The index of the shown step.
    step: usize,
    code: RefCell<Option<CodeRows>>,
}

impl TraceScreen {
    /// Creates the screen. It loads the trace and the student's files when it opens.
    pub fn new(failed: FailedTest) -> Self {
        Self { traced: Live::new(TracedTest::of(&failed)), failed, step: 0, code: RefCell::default() }
    }

    fn trace(&self) -> Option<&Trace> {
        self.traced.value()?.trace.as_ref().ok()
    }

    /// Returns the step that an action leads to.
    fn target(&self, action: &Action) -> Option<usize> {
        let trace = self.trace()?;
        let last = trace.steps.len() - 1;
        Some(match *action {
            STEP_FORWARD => (self.step + 1).min(last),
            STEP_BACK => self.step.saturating_sub(1),
            STEP_OVER => {
                let depth = trace.steps.get(self.step)?.depth;
                (self.step + 1..last).find(|at| trace.steps[*at].depth <= depth).unwrap_or(last)
            }
            FIRST_STEP => 0,
            LAST_STEP => last,
            WRONG_STEP => trace.focus,
            _ => return None,
        })
    }

    fn go(&mut self, action: &Action) -> bool {
        let Some(target) = self.target(action) else { return false };
        self.step = target;
        true
    }
}

impl Screen<Student> for TraceScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&TRACE_SCOPE, "trace")
    }

    fn subject(&self) -> Option<Subject> {
        Some(Subject { failed_test: Some(self.failed.clone()), ..Subject::assignment(&self.failed.assignment_ref) })
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        let is_move = matches!(*action, STEP_FORWARD | STEP_BACK | STEP_OVER | FIRST_STEP | LAST_STEP | WRONG_STEP);
        (is_move && self.trace().is_none()).then(|| "There are no steps.".into())
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        vec![&mut self.traced]
    }

    fn act(&mut self, action: &Action, _cx: &mut Cx<'_, Student>) -> bool {
        self.go(action)
    }

    fn input(&mut self, input: UserInput<'_>, _cx: &mut Cx<'_, Student>) {
        if let UserInput::Mouse(event) = input {
            match event.kind {
                MouseEventKind::ScrollDown => self.go(&STEP_FORWARD),
                MouseEventKind::ScrollUp => self.go(&STEP_BACK),
                _ => false,
            };
        }
    }

    fn on(&mut self, event: Event<'_, Student>, _cx: &mut Cx<'_, Student>) {
        if let Event::Answered = event
            && self.traced.arrived().is_some()
        {
            self.code.take();
            self.go(&WRONG_STEP);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(area) = placeholders::draw_load_state(self.traced.remote(), "the trace", area, canvas) else { return };
        let Some(traced) = self.traced.value() else { return };
        match &traced.trace {
            Ok(trace) => {
                let step = self.step.min(trace.steps.len() - 1);
                let shown = view::Shown { failed: &self.failed, trace, files: &traced.files, step };
                shown.draw(&mut self.code.borrow_mut(), area, canvas);
            }
            Err(reason) => {
                let inner = canvas.text_pane(area, &self.failed.test.name, true);
                canvas.lines(inner, text::wrapped(&sentence(reason), inner.width, canvas.ctx.theme.text));
            }
        }
    }
}
