//! Draws the home screen: its sections, the preview, and the warnings below them.

use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::shared::notifications::NOTIFICATIONS;
use lectern_tui_kit::widgets::preview::content_width;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::{Home, Section, layout, preview, week};
use crate::app::model::Model;
use crate::help_queue::turn;
use crate::home::keys::{LOST_WORK, OUTBOX, REVIEW};

/// The home warns of lost work for this long after a restore (four weeks), as long as a notification lasts.
const LOSS_WARNING_MS: i64 = 28 * 24 * 60 * 60 * 1000;

impl Home {
    pub(super) fn draw(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        self.is_roomy.set(layout::is_wide(area, canvas.ctx) || area.height >= layout::TALL);

        let mut area = area;
        for ((notice, style), row) in self.notices(model, canvas.ctx).zip(area.rows().rev()) {
            canvas.line(row, Line::styled(canvas.ctx.key_hint(&notice), style));
            area.height -= 1;
        }

        let content_area = match self.cached_at_ms {
            Some(_) => Some(area),
            None => placeholders::draw_load_state(self.home.remote(), "your courses", area, canvas),
        };
        if let Some(area) = content_area {
            self.view_all(model, area, canvas);
        }
    }

    /// Returns the lines below the sections, from the bottom up.
    fn notices(&self, model: &Model, ctx: &RenderContext) -> impl Iterator<Item = (String, Style)> + use<> {
        let theme = ctx.theme;
        let notices = [
            (outbox_warning(model), theme.bad),
            (self.loss_warning(ctx.now_ms), theme.bad),
            (turn::home_line(model), theme.info),
            (self.practice.message().map(|message| format!("{message} Press {REVIEW} to practise.")), theme.info),
        ];
        let notices = notices.into_iter().filter_map(|(notice, style)| Some((notice?, style)));
        notices.chain(self.cache_notice(ctx))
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

    fn cache_notice(&self, ctx: &RenderContext) -> Option<(String, Style)> {
        let time = ctx.time(self.cached_at_ms?);
        Some(if self.home.remote().failure().is_some() {
            (format!("As of {time}. Can't reach the server. You can write drafts."), ctx.theme.warn)
        } else {
            (format!("As of {time}. Loading {}", ctx.glyphs.ellipsis), ctx.theme.dim)
        })
    }

    fn loss_warning(&self, now_ms: i64) -> Option<String> {
        let since_ms = now_ms - LOSS_WARNING_MS;
        let count = self.lost_work.value()?.iter().filter(|work| work.restored_at_ms >= since_ms).count();
        let lost = text::count(count as u64, "submission");
        (count > 0).then(|| format!("A restore of the server lost {lost} of yours. Press {LOST_WORK} for what to do."))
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

fn outbox_warning(model: &Model) -> Option<String> {
    let count = text::count(model.queued.len() as u64, "assignment");
    let warning = format!("Work for {count} is queued here, NOT submitted. Press {OUTBOX} for the outbox.");
    (!model.queued.is_empty()).then_some(warning)
}
