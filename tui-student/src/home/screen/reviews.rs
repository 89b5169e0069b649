//! The home screen's line about practice topics that are due for review.

use lectern_proto::v1;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::Cx;
use lectern_tui_kit::text;
use ratatui::layout::Rect;
use ratatui::text::Line;

use crate::app::open;
use crate::app::program::Student;
use crate::home::keys::REVIEW;

fn courses_with_reviews(home: Option<&v1::GetHomeResponse>) -> impl Iterator<Item = &v1::HomeCourse> {
    home.into_iter().flat_map(|home| &home.courses).filter(|course| course.reviews_due > 0)
}

/// Opens the topics of the first course that has a review due. Returns false if there is none.
pub(super) fn open(home: Option<&v1::GetHomeResponse>, cx: &mut Cx<'_, Student>) -> bool {
    let Some(course) = courses_with_reviews(home).next() else { return false };
    open::practice(&course.slug, cx);
    true
}

/// Draws the line on the bottom row if a review is due, and returns the remaining area.
pub(super) fn view(home: Option<&v1::GetHomeResponse>, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
    let due: Vec<String> = courses_with_reviews(home)
        .map(|course| format!("{} in {}", text::count(course.reviews_due, "topic"), course.slug))
        .collect();
    if due.is_empty() || area.is_empty() {
        return area;
    }

    let message = canvas.ctx.key_hint(&format!("Due for review: {}. Press {REVIEW} to practise.", due.join(", ")));
    canvas.line(Rect { y: area.bottom() - 1, height: 1, ..area }, Line::styled(message, canvas.ctx.theme.info));
    Rect { height: area.height - 1, ..area }
}
