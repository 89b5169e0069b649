//! One student's submission as the grading screen shows it, for screens that only read it.

use crossterm::event::MouseEvent;
use lectern_proto::v1;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::Screen as _;
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::{GradingScreen, preview};
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::Cx;
use crate::grading::marking::keys::NEXT_PART;
use crate::grading::marking::loading;

/// Shows a submission's files, line comments and test results. It can't change the grade.
pub struct WorkPane(GradingScreen);

impl WorkPane {
    pub fn new(hw: AssignmentRef, student: v1::PersonRef) -> Self {
        Self(GradingScreen::new(hw, 0, vec![student], 0))
    }

    /// Loads the submission and its grade, even if they are cached.
    pub fn load(&self, cx: &mut Cx<'_>) {
        loading::load_rubric(&self.0.hw, cx);
        self.0.reload_work(cx);
    }

    /// Returns why there is no next file, if there is none.
    pub fn next_file_disabled_reason(&self, model: &Model) -> Option<String> {
        self.0.disabled(&NEXT_PART, model)
    }

    pub fn next_file(&mut self, model: &Model) {
        self.0.cycle_part(1, model);
    }

    /// Returns false if `action` doesn't scroll.
    pub fn scroll(&mut self, action: &Action, model: &Model) -> bool {
        self.0.scroll.act(action, self.0.parts(model).len())
    }

    pub fn mouse(&mut self, event: MouseEvent) {
        self.0.scroll.mouse(event);
    }

    /// Renders the rubric's scores and the feedback.
    pub fn grade_lines(&self, model: &Model, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        if self.0.work(model).is_none() {
            return Vec::new();
        }
        preview::score_lines(model, &self.0.work_ref(), width, ctx)
    }

    pub fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        if self.0.work(model).is_some_and(|work| work.submission.attempt == 0) {
            return canvas.line(area, Line::styled("Nothing was submitted online.", canvas.ctx.theme.dim));
        }
        self.0.targets.borrow_mut().clear();
        self.0.view_submission(model, area, canvas);
    }
}
