//! Shows the staff's corrections and announcements during a quiz or an exam.

use crossterm::event::MouseEvent;
use lectern_features::coursework::sitting::Sitting;
use lectern_features::coursework::sitting::announcements::{changed_at_ms, kind};
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Cx, Screen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::markdown;
use lectern_tui_kit::widgets::scroll::Scroll;
use ratatui::layout::Rect;
use ratatui::text::Line;

use crate::app::model::Model;
use crate::app::program::Student;
use crate::quizzes::keys::QUIZ_ANNOUNCEMENTS_SCOPE;

/// Returns the announcements for these sittings, with the one that was posted or edited last at the top.
pub fn lines<'a>(
    sittings: impl IntoIterator<Item = &'a Sitting>,
    model: &Model,
    width: u16,
    ctx: &RenderContext,
) -> Vec<Line<'static>> {
    let mut shown = Vec::new();
    for sitting in sittings {
        let Some(announcements) = model.sittings.announcements.get(&sitting.course) else { continue };
        let mut during = announcements.during(sitting);
        during.retain(|it| !shown.contains(it));
        shown.append(&mut during);
    }

    let mut lines = Vec::new();
    for it in shown {
        let heading = format!("{}, {}: {}", kind(it), ctx.time_of_day(changed_at_ms(it)), text::clean(&it.title));
        lines.extend(text::wrapped(&heading, width, ctx.theme.title.patch(ctx.theme.warn)));
        lines.extend(markdown::message(&it.body, width, ctx));
    }
    lines
}

/// Shows the announcements in full.
pub struct AnnouncementsScreen {
    sittings: Vec<Sitting>,
    scroll: Scroll,
}

impl AnnouncementsScreen {
    pub fn new(sittings: Vec<Sitting>) -> Self {
        Self { sittings, scroll: Scroll::default() }
    }
}

impl Screen<Student> for AnnouncementsScreen {
    fn scope(&self) -> &'static Scope {
        &QUIZ_ANNOUNCEMENTS_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "announcements".into()
    }

    fn act(&mut self, action: &Action, _cx: &mut Cx<'_, Student>) -> bool {
        self.scroll.act(action)
    }

    fn mouse(&mut self, event: MouseEvent, _cx: &mut Cx<'_, Student>) {
        self.scroll.mouse(event);
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let inner = canvas.pane(area, "Announcements", true);
        let lines = lines(&self.sittings, model, inner.width, ctx);
        if lines.is_empty() {
            return canvas.line(inner, Line::styled("No new announcements.", ctx.theme.dim));
        }
        self.scroll.view(lines.len(), |at| lines[at].clone(), inner, canvas);
    }
}
