//! The home screen's tables of courses, unread items and grades. The to-do table is in the `task` module.

use lectern_proto::v1;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::shared::account::JOIN;
use lectern_tui_kit::shared::courses::{self, CourseRow};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use crate::ui::labels;

pub struct CourseEntry {
    pub row: CourseRow,
    /// The number of unread messages, announcements and notifications.
    pub unread: u32,
    /// Whether the course has unread items that didn't fit into that panel.
    pub has_more: bool,
}

pub fn course_entries(home: &v1::GetHomeResponse, show_past: bool) -> Vec<CourseEntry> {
    let entry = |row: CourseRow| {
        let items = || home.unread.iter().filter(|item| item.course_slug == row.slug());
        let listed: u32 = items().map(|item| item.count.max(1)).sum();
        let all = row.course().map_or(0, |it| it.unread_announcements + it.unread_messages + it.unread_notifications);
        CourseEntry { unread: all.max(listed), has_more: all > listed, row }
    };
    courses::rows(home, show_past).into_iter().map(entry).collect()
}

/// Creates the table of courses, with an unread count for each course.
pub fn courses_table() -> Table<CourseEntry> {
    let columns = vec![
        Column::new("title", Width::Fill(1), |CourseEntry { row, .. }: &CourseEntry, ctx| {
            let style = if row.course().is_some() { ctx.theme.text } else { ctx.theme.dim };
            Line::styled(row.title(), style)
        })
        .min_width(20),
        Column::new("course", Width::Fixed(8), |CourseEntry { row, .. }: &CourseEntry, ctx| {
            Line::styled(row.name().to_owned(), ctx.theme.dim)
        })
        .drop_order(1),
        Column::new("new", Width::Fixed(12), unread_cell),
    ];
    let empty = format!("You aren't enrolled in any course yet. Press {JOIN} to join one with a code.");
    Table::new(columns, |entry| entry.row.slug().to_owned(), empty).without_headings()
}

/// Formats a course's unread count, such as `● 3 unread`.
fn unread_cell(entry: &CourseEntry, ctx: &RenderContext) -> Line<'static> {
    if entry.row.course().is_none() {
        let style = if entry.row.invitation().is_some() { ctx.theme.accent } else { ctx.theme.dim };
        return Line::styled(entry.row.note(), style);
    }
    if entry.unread == 0 {
        return Line::styled(ctx.glyphs.dash, ctx.theme.dim);
    }
    Line::styled(format!("{} {} unread", ctx.glyphs.unread, entry.unread), ctx.theme.info)
}

pub fn unread_table() -> Table<v1::UnreadItem> {
    let kind_cell = |item: &v1::UnreadItem, ctx: &RenderContext| {
        let label = match item.kind() {
            v1::NotificationKind::Grade => "graded".into(),
            v1::NotificationKind::Dates => "new dates".into(),
            v1::NotificationKind::Extension | v1::NotificationKind::TimeDeclined => "decided".into(),
            v1::NotificationKind::Assignment => "assignment".into(),
            v1::NotificationKind::Reminder => "reminder".into(),
            v1::NotificationKind::Restored => "restored".into(),
            v1::NotificationKind::Starter => "new files".into(),
            v1::NotificationKind::Material => "material".into(),
            _ if !item.announcement_id.is_empty() && !item.assignment_slug.is_empty() => "correction".into(),
            _ if item.thread_number == 0 => "announced".into(),
            _ => text::count(item.count, "message"),
        };
        Line::styled(label, ctx.theme.info)
    };
    let title_cell = |item: &v1::UnreadItem, ctx: &RenderContext| match &item.restore {
        Some(notice) => Line::styled(format!("Data goes back to {}", ctx.time(notice.backup_at_ms)), ctx.theme.warn),
        None => Line::raw(item.title.clone()),
    };
    let columns = vec![
        Column::new("title", Width::Fill(1), title_cell).min_width(24),
        Column::new("course", Width::Fixed(8), |item: &v1::UnreadItem, _| Line::raw(item.course_slug.clone()))
            .drop_order(1),
        Column::new("new", Width::Fixed(11), kind_cell),
    ];
    let key = |item: &v1::UnreadItem| {
        format!("{} {} {}{}", item.course_slug, item.thread_number, item.announcement_id, item.notification_id)
    };
    Table::new(columns, key, "No unread messages.").without_headings()
}

pub fn grades_table() -> Table<v1::HomeGrade> {
    let columns = vec![
        Column::new("assignment", Width::Fill(1), |grade: &v1::HomeGrade, _| Line::raw(grade.title.clone()))
            .min_width(20),
        Column::new("", Width::Fixed(10), |grade: &v1::HomeGrade, ctx| {
            let style = labels::score_style(grade.score, grade.points_possible, None, ctx);
            Line::from(ctx.meter(grade.score, grade.points_possible, 10, style).to_vec())
        })
        .drop_order(1),
        Column::new("score", Width::Fixed(11), |grade: &v1::HomeGrade, _| {
            Line::raw(labels::format_score(grade.score, grade.points_possible))
        })
        .right(),
    ];
    Table::new(columns, |grade| format!("{}/{}", grade.course_slug, grade.assignment_slug), "No grades yet.")
        .without_headings()
}
