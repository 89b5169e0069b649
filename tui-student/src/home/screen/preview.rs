//! The preview of the selected row on the home screen.

use lectern_frontend::features::courses::home::deadline;
use lectern_frontend::text::format::percent;
use lectern_grading::Percent;
use lectern_proto::v1;
use lectern_tui_kit::action::OPEN;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::shared::courses::CourseRow;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::markdown;
use lectern_tui_kit::widgets::preview::Preview;
use ratatui::text::{Line, Span};

use super::task::Task;
use crate::app::model::Model;
use crate::ui::labels;

/// The width of a progress bar, in columns.
const BAR_WIDTH: u8 = 12;

/// Builds the preview of a task: its due date, points, status and, if loaded, its description.
pub fn for_task(task: &Task, model: &Model, width: u16, ctx: &RenderContext) -> Preview {
    let item = &task.item;
    let due = deadline(item).map_or_else(|| "no due date".into(), |at| format!("due {}", ctx.time_and_zone(at)));
    let points = lectern_frontend::text::with_points(item.points_possible);
    let opens = item.unlock_at_ms.filter(|at| *at > ctx.now_ms).map(|at| format!("opens {}", ctx.time_and_zone(at)));
    let status = opens.map_or_else(|| task.status(ctx), Span::raw);
    let name = Span::styled(task.assignment_ref().to_string(), ctx.theme.dim);
    let mut lines = ctx.facts([name, Span::raw(due), Span::raw(points), status], width);
    lines.extend(time_bar(item, ctx));
    if let Some(explanation) = task.explanation() {
        lines.extend(text::wrapped(&ctx.key_hint(&explanation), width, ctx.theme.text));
    }
    let settings = model.assignment(&task.assignment_ref()).and_then(|known| known.settings.as_ref());
    if let Some(settings) = settings.filter(|settings| !settings.description.is_empty()) {
        lines.push(Line::default());
        lines.extend(markdown::lines(&settings.description, width, ctx));
    }
    Preview { title: item.title.clone(), lines }
}

/// Returns a progress bar for the period between the opening date and the due date. Returns `None` outside that period,
/// or if the work is submitted.
fn time_bar(item: &v1::DueItem, ctx: &RenderContext) -> Option<Line<'static>> {
    let (opened, due) = (item.unlock_at_ms?, deadline(item)?);
    let is_running = opened < ctx.now_ms && ctx.now_ms < due && !item.submitted;
    let [full, empty] =
        ctx.meter(ctx.now_ms - opened, due - opened, BAR_WIDTH, labels::due_style(Some(due), false, ctx));
    is_running.then(|| Line::from(vec![full, empty, Span::raw(format!(" {}", ctx.relative_time(due)))]))
}

/// Builds the preview of a course: its current grade, unread counts and tasks.
pub fn for_course<'a>(
    row: &CourseRow,
    tasks: impl Iterator<Item = &'a Task>,
    width: u16,
    ctx: &RenderContext,
) -> Preview {
    let Some(course) = row.course() else {
        return Preview { title: row.title(), lines: vec![Line::raw(row.note())] };
    };
    let grade = course.current_percent.map(|now| format!("current grade {}", percent(Some(now))));
    let new = [
        (course.unread_messages, "message"),
        (course.unread_announcements, "announcement"),
        (course.unread_notifications, "other notification"),
    ];
    let all: u32 = new.iter().map(|(count, _)| count).sum();
    let parts: Vec<String> =
        new.into_iter().filter(|(count, _)| *count > 0).map(|(count, noun)| text::count(count, noun)).collect();
    let mut lines: Vec<Line<'static>> = grade.into_iter().map(Line::from).collect();
    if all > 0 {
        lines.extend(text::wrapped(&format!("{all} unread: {}", parts.join(", ")), width, ctx.theme.text));
    }
    lines.push(Line::default());
    for task in tasks.filter(|task| task.item.course_slug == course.slug) {
        let title = text::pad(&text::clean(&task.item.title), usize::from(width) * 3 / 5, ctx.glyphs.ellipsis);
        lines.push(Line::from(vec![Span::raw(title), Span::raw("  "), task.status(ctx)]));
    }
    Preview { title: row.title(), lines }
}

/// Builds the preview of an unread item: its title, course and time.
pub fn for_unread(item: &v1::UnreadItem, width: u16, ctx: &RenderContext) -> Preview {
    let facts = [format!("in {}", item.course_slug), ctx.time(item.at_ms)];
    let mut lines = ctx.facts(facts.map(Line::from), width);
    lines.push(Line::styled(ctx.key_hint(&format!("Press {OPEN} to read it.")), ctx.theme.dim));
    Preview { title: item.title.clone(), lines }
}

/// Builds the preview of a grade: its score and when it was posted.
pub fn for_grade(grade: &v1::HomeGrade, width: u16, ctx: &RenderContext) -> Preview {
    let score = labels::format_score(grade.score, grade.points_possible);
    let share = Percent::of(grade.score, grade.points_possible).map(|percent| percent.0);
    let style = labels::score_style(grade.score, grade.points_possible, None, ctx);
    let bar = share.map(|_| Line::from(ctx.meter(grade.score, grade.points_possible, BAR_WIDTH, style).to_vec()));
    let assignment_ref = format!("{}/{}", grade.course_slug, grade.assignment_slug);
    let facts = [assignment_ref, score, percent(share), format!("posted {}", ctx.time(grade.posted_at_ms))];
    let mut lines = ctx.facts(facts.map(Line::from), width);
    lines.extend(bar);
    lines.push(Line::styled(ctx.key_hint(&format!("Press {OPEN} to read the feedback.")), ctx.theme.dim));
    Preview { title: grade.title.clone(), lines }
}
