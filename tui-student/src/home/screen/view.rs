//! Draws the home screen: its sections, the preview, and the warnings below them.

use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::shared::notifications::NOTIFICATIONS;
use lectern_tui_kit::widgets::preview::content_width;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::text::{Line, Span};

use super::{Home, Section, layout, office_hours, preview, week};
use crate::app::model::Model;
use crate::home::keys::{LOST_WORK, OUTBOX};

/// The home warns of lost work for this long after a restore (four weeks), as long as a notification lasts.
const LOSS_WARNING_MS: i64 = 28 * 24 * 60 * 60 * 1000;

impl Home {
    pub(super) fn draw(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        self.is_roomy.set(layout::is_wide(area, canvas.ctx) || area.height >= layout::TALL);
        let area = Self::view_outbox_warning(model, area, canvas);
        let area = self.view_loss_warning(area, canvas);
        let area = office_hours::view(model, area, canvas);
        let area = self.practice.view(area, canvas);
        let content_area = match self.cached_at_ms {
            Some(cached_at_ms) => Some(self.view_cache_notice(cached_at_ms, area, canvas)),
            None => placeholders::draw_load_state(self.home.remote(), "your courses", area, canvas),
        };
        if let Some(area) = content_area {
            self.view_all(model, area, canvas);
        }
    }

    fn view_section(&self, section: Section, area: Rect, framed: bool, canvas: &mut Canvas<'_>) {
        let focused = self.focus == section;
        let number = section as usize + 1;
        let unread: u32 = self.courses.rows().iter().map(|entry| entry.unread).sum();
        let title = match section {
            Section::Unread if self.courses.rows().iter().any(|entry| entry.has_more) => {
                canvas.ctx.key_hint(&format!("Unread: {unread} ({NOTIFICATIONS} lists all)"))
            }
            Section::Unread => format!("Unread: {unread}"),
            _ => section.title().to_owned(),
        };
        let inner = if framed && section == Section::Courses && area.height == 1 {
            let [label, row] = Layout::horizontal([Constraint::Length(10), Constraint::Fill(1)]).areas(area);
            canvas.numbered_pane(label, number, "Course", focused);
            row
        } else if framed {
            canvas.numbered_pane(area, number, &title, focused)
        } else {
            let theme = canvas.ctx.theme;
            let style = if focused { theme.accent } else { theme.title };
            let count = if section == Section::Unread { String::new() } else { format!("  {}", self.count(section)) };
            let count = Span::styled(count, theme.dim);
            canvas.line(area, Line::from(vec![Span::styled(format!("{number} {title}"), style), count]));
            Rect { y: area.y.saturating_add(1), height: area.height.saturating_sub(1), ..area }
        };
        match section {
            Section::Due => self.due.view(inner, canvas, focused),
            Section::Courses => self.courses.view(inner, canvas, focused),
            Section::Unread => self.unread.view(inner, canvas, focused),
            Section::Grades => self.grades.view(inner, canvas, focused),
        }
    }

    /// Returns the height that a section needs for its frame and its rows, or 0 if it is hidden. Only the to-do list
    /// has column headings, and a single course is just a line.
    fn section_height(&self, section: Section) -> u16 {
        if !self.is_shown(section) {
            return 0;
        }
        if section == Section::Courses && self.count(section) == 1 {
            return 1;
        }

        let rows = self.count(section) + usize::from(section == Section::Due);
        // A pane with fewer than two rows loses its frame.
        u16::try_from(rows.max(2) + 2).unwrap_or(u16::MAX)
    }

    fn view_preview(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let (width, ctx) = (content_width(area), canvas.ctx);
        let preview = match self.focus {
            Section::Due => self.due.selected().map(|task| preview::for_task(task, model, width, ctx)),
            Section::Courses => {
                let tasks = || self.due.rows().iter();
                self.selected_course().map(|row| preview::for_course(row, tasks(), width, ctx))
            }
            Section::Unread => self.unread.selected().map(|item| preview::for_unread(item, width, ctx)),
            Section::Grades => self.grades.selected().map(|grade| preview::for_grade(grade, width, ctx)),
        };
        if let Some(preview) = preview {
            preview.view(area, canvas);
        }
    }

    /// Draws the cached data's timestamp on the bottom row, and returns the area above that row.
    fn view_cache_notice(&self, cached_at_ms: i64, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
        let (theme, time) = (canvas.ctx.theme, canvas.ctx.time(cached_at_ms));
        let (message, style) = if self.home.remote().failure().is_some() {
            (format!("As of {time}. Can't reach the server. You can write drafts."), theme.warn)
        } else {
            (format!("As of {time}. Loading {}", canvas.ctx.glyphs.ellipsis), theme.dim)
        };
        canvas.line(Rect { y: area.bottom().saturating_sub(1), height: 1, ..area }, Line::styled(message, style));
        Rect { height: area.height.saturating_sub(1), ..area }
    }

    /// Draws a warning on the bottom row if the outbox contains work, and returns the remaining area.
    fn view_outbox_warning(model: &Model, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
        let message = match model.queued.len() {
            0 => return area,
            1 => format!("Work for 1 assignment is queued here, NOT submitted. Press {OUTBOX} for the outbox."),
            count => {
                format!("Work for {count} assignments is queued here, NOT submitted. Press {OUTBOX} for the outbox.")
            }
        };
        view_warning(&message, area, canvas)
    }

    /// Draws a warning on the bottom row if a recent restore lost work, and returns the remaining area.
    fn view_loss_warning(&self, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
        let since_ms = canvas.ctx.now_ms - LOSS_WARNING_MS;
        let count = self.lost_work.value().into_iter().flatten().filter(|work| work.restored_at_ms >= since_ms).count();
        if count == 0 {
            return area;
        }

        let count = text::count(count as u64, "submission");
        view_warning(
            &format!("A restore of the server lost {count} of yours. Press {LOST_WORK} for what to do."),
            area,
            canvas,
        )
    }

    fn view_all(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let focused = Section::ALL.iter().position(|section| *section == self.focus).unwrap_or(0);
        let area = week::view(self.due.rows(), area, canvas);
        let layout =
            layout::divide(area, Section::ALL.map(|section| self.section_height(section)), focused, canvas.ctx);
        for (section, area) in Section::ALL.into_iter().zip(layout.sections) {
            if area.height > 0 {
                self.view_section(section, area, layout.framed, canvas);
            }
        }
        if let Some(area) = layout.preview {
            self.view_preview(model, area, canvas);
        }
        self.areas.set(layout.sections);
    }
}

/// Draws a warning on the bottom row, and returns the area above it.
fn view_warning(message: &str, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
    let last = Rect { y: area.bottom().saturating_sub(1), height: area.height.min(1), ..area };
    canvas.line(last, Line::styled(canvas.ctx.key_hint(message), canvas.ctx.theme.bad));
    Rect { height: area.height.saturating_sub(1), ..area }
}
