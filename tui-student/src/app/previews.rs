//! The previews of an assignment and of its grade. Both show only what the server has sent to this student.

use lectern_features::coursework::timed;
use lectern_proto::v1;
use lectern_tui_kit::previews::PreviewCx;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::preview::Preview;
use ratatui::text::{Line, Span};

use super::model::AssignmentRef;
use super::program::Student;
use crate::courses::AssignmentList;
use crate::ui::labels;

type Pane<'a> = PreviewCx<'a, Student>;

const BAR_WIDTH: u8 = 10;
/// The free rows from which an assignment is worth showing below its feedback.
const MIN_TASK_ROWS: usize = 6;

/// Builds the preview of an assignment: its points, its dates and its task.
pub fn assignment(assignment: &v1::Assignment, pane: &Pane<'_>) -> Option<Preview> {
    let ctx = pane.ctx;
    let settings = assignment.settings.as_ref()?;
    let points = Span::raw(lectern_text::with_points(settings.points_possible));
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
        (grade.points_deducted > 0)
            .then(|| Span::styled(format!("late penalty {}", text::points(grade.points_deducted)), ctx.theme.warn)),
        grade.posted_at_ms.map(|at| Span::styled(format!("posted {}", ctx.time(at)), ctx.theme.dim)),
    ];

    let marks = grade
        .marks
        .iter()
        .take(pane.ctx.overflow.lines_needed(pane.height))
        .map(|mark| mark_line(mark, pane))
        .collect();
    let groups = [ctx.facts(facts.into_iter().flatten(), pane.width), pane.message(&grade.feedback), marks];
    let mut lines = pane.paragraphs(groups);

    // Short feedback leaves its room to the assignment.
    if lines.len() + MIN_TASK_ROWS <= pane.height.into() {
        lines = pane.paragraphs([lines, task_of(course, row, pane).map(|task| task.lines).unwrap_or_default()]);
    }
    Preview { title: row.title.clone(), lines }
}

fn mark_line(mark: &v1::CriterionMark, pane: &Pane<'_>) -> Line<'static> {
    let ctx = pane.ctx;
    let style = if mark.points < mark.points_possible { ctx.theme.warn } else { ctx.theme.good };
    let score = format!("{}/{}", text::points(mark.points), text::points(mark.points_possible));

    let mut spans = ctx.meter(mark.points, mark.points_possible, BAR_WIDTH, style).to_vec();
    spans.push(Span::raw(format!(" {score:>7}  {}", text::clean(&mark.title))));
    Line::from(spans)
}

fn ungraded(course: &str, row: &v1::MyGrade, pane: &Pane<'_>) -> Preview {
    task_of(course, row, pane)
        .unwrap_or_else(|| Preview { title: row.title.clone(), lines: pane.note("No grade yet.") })
}

fn task_of(course: &str, row: &v1::MyGrade, pane: &Pane<'_>) -> Option<Preview> {
    match pane.model.assignment(&AssignmentRef::new(course, &row.assignment_slug)) {
        Some(known) => assignment(known, pane),
        None => match pane.load(AssignmentList(course.to_owned())) {
            Ok(all) => all.iter().find(|it| it.slug == row.assignment_slug).and_then(|it| assignment(it, pane)),
            Err(placeholder) => Some(Preview { title: row.title.clone(), lines: placeholder }),
        },
    }
}
