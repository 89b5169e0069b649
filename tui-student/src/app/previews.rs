//! The previews of an assignment and of its grade. Both show only what the server has sent to this student.

use lectern_frontend::features::coursework::timed;
use lectern_frontend::features::grading::course_grade::{self, LineKind};
use lectern_frontend::features::grading::rubric;
use lectern_proto::v1;
use lectern_tui_kit::previews::PreviewCx;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::preview::Preview;
use ratatui::text::{Line, Span};

use super::model::AssignmentRef;
use super::program::Student;
use crate::courses::AssignmentList;
use crate::grades::CourseGrade;
use crate::ui::labels;

type Pane<'a> = PreviewCx<'a, Student>;

const BAR_WIDTH: u8 = 10;
/// The free rows from which something else is worth showing below a grade's feedback.
const MIN_SPARE_ROWS: usize = 6;

/// Builds the preview of an assignment: its points, its dates and its task.
pub fn assignment(assignment: &v1::Assignment, pane: &Pane<'_>) -> Option<Preview> {
    let ctx = pane.ctx;
    let settings = assignment.settings.as_ref()?;
    let points = Span::raw(lectern_frontend::text::with_points(settings.points_possible));
    let mut facts = vec![points];
    facts.extend(labels::dates(assignment, ctx));
    // A short preview keeps its rows for the task.
    if pane.height > 6 {
        facts.push(Span::raw(format!("accepts {}", labels::accepted(settings))));
        facts.push(labels::assignment_status(assignment, ctx));
    }

    let task = if timed::awaits_start(assignment) {
        pane.note("The task is shown once you start your time.")
    } else if assignment.content_hidden {
        pane.note(labels::DESCRIPTION_HIDDEN)
    } else {
        pane.markdown(&settings.description)
    };
    Some(Preview { title: settings.title.clone(), lines: pane.paragraphs([ctx.facts(facts, pane.width), task]) })
}

/// Builds the preview of a row of grades: the score and feedback once they are posted, and the assignment until then.
pub fn grade(course: &str, row: &v1::MyGrade, pane: &Pane<'_>) -> Preview {
    let Some(grade) = &row.grade else { return ungraded(course, row, pane) };
    let ctx = pane.ctx;
    let facts = [
        Some(Span::styled(labels::format_score(grade.score, row.points_possible), ctx.theme.title)),
        (grade.points_deducted > 0 && !grade.is_resubmission)
            .then(|| Span::styled(format!("late penalty {}", text::points(grade.points_deducted)), ctx.theme.warn)),
        grade.posted_at_ms.map(|at| Span::styled(format!("posted {}", ctx.time(at)), ctx.theme.dim)),
    ];

    let marks = grade
        .marks
        .iter()
        .take(pane.ctx.overflow.lines_needed(pane.height))
        .map(|mark| mark_line(mark, pane))
        .collect();
    let groups = [ctx.facts(facts.into_iter().flatten(), pane.width), pane.message(&rubric::feedback(grade)), marks];
    let mut lines = pane.paragraphs(groups);

    // Short feedback leaves its room to the assignment, and then to the course grade.
    let has_room = |lines: &[Line<'_>]| lines.len() + MIN_SPARE_ROWS <= pane.height.into();
    if has_room(&lines) {
        // A preview can load only one thing, so the assignment must be known already.
        let known = pane.model.assignment(&AssignmentRef::new(course, &row.assignment_slug));
        let task = known.and_then(|known| assignment(known, pane));
        lines = pane.paragraphs([lines, task.map_or_default(|task| task.lines)]);
    }
    if has_room(&lines) {
        let overall = course_grade_lines(course, pane);
        if lines.len() + overall.len() < pane.height.into() {
            lines = pane.paragraphs([lines, overall]);
        }
    }
    Preview { title: row.title.clone(), lines }
}

/// Explains the course grade. Returns nothing until that is loaded.
fn course_grade_lines(course: &str, pane: &Pane<'_>) -> Vec<Line<'static>> {
    let Ok(explanation) = pane.load(CourseGrade { course: course.to_owned(), ..Default::default() }) else {
        return Vec::new();
    };
    let theme = pane.ctx.theme;
    let mut lines = Vec::new();

    let has_ended = pane.model.has_ended(course, pane.ctx.now_ms);
    let explain = if has_ended { course_grade::explain } else { course_grade::explain_during_term };
    for line in explain(&explanation) {
        let style = if matches!(line.kind, LineKind::Heading) { theme.title } else { theme.dim };
        let indent = " ".repeat(line.indent);
        let parts = text::wrap(&line.text, usize::from(pane.width).saturating_sub(line.indent));
        lines.extend(parts.iter().map(|part| Line::styled(format!("{indent}{part}"), style)));
    }
    lines
}

fn mark_line(mark: &v1::CriterionMark, pane: &Pane<'_>) -> Line<'static> {
    let ctx = pane.ctx;
    let style = if mark.points < mark.points_possible { ctx.theme.warn } else { ctx.theme.good };
    let score = format!("{}/{}", text::points(mark.points), text::points(mark.points_possible));

    let mut spans = ctx.meter(mark.points, mark.points_possible, BAR_WIDTH, style).to_vec();
    spans.push(Span::raw(format!(" {score:>7}  {}", mark.title)));
    Line::from(spans)
}

fn ungraded(course: &str, row: &v1::MyGrade, pane: &Pane<'_>) -> Preview {
    let preview = match pane.model.assignment(&AssignmentRef::new(course, &row.assignment_slug)) {
        Some(known) => assignment(known, pane),
        None => match pane.load(AssignmentList(course.to_owned())) {
            Ok(all) => all.iter().find(|it| it.slug == row.assignment_slug).and_then(|it| assignment(it, pane)),
            Err(placeholder) => Some(Preview { title: row.title.clone(), lines: placeholder }),
        },
    };
    preview.unwrap_or_else(|| Preview { title: row.title.clone(), lines: pane.note("No grade yet.") })
}
