//! Shows the staff's corrections and announcements during a quiz or an exam.

use lectern_frontend::features::coursework::sitting::Sitting;
use lectern_frontend::features::coursework::sitting::announcements::{changed_at_ms, kind};
use lectern_proto::v1;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::widgets::{Part, markdown};
use ratatui::layout::Rect;
use ratatui::text::Line;

use crate::app::model::Model;
use crate::app::program::Student;
use crate::quizzes::keys::QUIZ_ANNOUNCEMENTS_SCOPE;

/// Returns the announcements for these sittings, with the one that was posted or edited last at the top.
pub fn during<'a>(sittings: impl IntoIterator<Item = &'a Sitting>, model: &'a Model) -> Vec<&'a v1::Announcement> {
    let mut shown = Vec::new();
    for sitting in sittings {
        let Some(announcements) = model.sittings.announcements.get(&sitting.course) else { continue };
        let mut during = announcements.during(sitting);
        during.retain(|it| !shown.contains(it));
        shown.append(&mut during);
    }
    shown
}

/// Lays out each announcement below its heading.
pub fn lines(shown: &[&v1::Announcement], width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let mut lines = Vec::new();
    for it in shown {
        lines.extend(text::wrapped(&heading(it, ctx), width, ctx.theme.title.patch(ctx.theme.warn)));
        lines.extend(markdown::message(&it.body, width, ctx));
    }
    lines
}

/// Lays out each announcement in its heading's line, so that a short banner shows more than headings.
pub fn compact_lines(shown: &[&v1::Announcement], width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let mut lines = Vec::new();
    for it in shown {
        let body = it.body.lines().map(text::clean).collect::<Vec<_>>().join(" ");
        lines.extend(text::wrapped(&format!("{}: {body}", heading(it, ctx)), width, ctx.theme.warn));
    }
    lines
}

fn heading(announcement: &v1::Announcement, ctx: &RenderContext) -> String {
    let time = ctx.time_of_day(changed_at_ms(announcement));
    format!("{}, {time}: {}", kind(announcement), announcement.title)
}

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
    fn about(&self, _model: &Model) -> About {
        About::new(&QUIZ_ANNOUNCEMENTS_SCOPE, "announcements")
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.scroll)
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let inner = canvas.text_pane(area, "Announcements", true);
        let lines = lines(&during(&self.sittings, model), inner.width, ctx);
        if lines.is_empty() {
            return canvas.line(inner, Line::styled("No new announcements.", ctx.theme.dim));
        }
        self.scroll.view(lines.len(), |at| lines[at].clone(), inner, canvas);
    }
}
