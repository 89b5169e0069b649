//! The preview of a student: their course grade, what they are missing, and their scores.
//!
//! The server leaves out what the user may not see, such as anonymous work or another section's students.

use lectern_proto::v1;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::preview::Preview;
use ratatui::text::{Line, Span};

use super::Pane;
use crate::people::student::screen::status_style;
use crate::people::student::{StudentGrades, StudentReport, StudentWork};
use crate::ui::labels;

const SCORE_WIDTH: usize = 9;
const BAR_WIDTH: u8 = 10;
/// The width from which a row has a bar and notes.
const MIN_DETAILED_WIDTH: u16 = 70;

pub fn student(course: &str, student: &v1::PersonRef, pane: &Pane<'_>) -> Preview {
    let lines = match pane.load(StudentGrades { course: course.to_owned(), user: student.username.clone() }) {
        Ok(report) => {
            let head = [facts(&report, pane), missing(&report, pane)].concat();
            pane.paragraphs([head, scores(&report, pane)])
        }
        Err(placeholder) => placeholder,
    };
    Preview { title: labels::name(Some(student)), lines }
}

fn facts(report: &StudentReport, pane: &Pane<'_>) -> Vec<Line<'static>> {
    let ctx = pane.ctx;
    let [identity, standing] = report.facts();
    let mut lines = ctx.facts(identity.iter().map(|fact| Span::styled(fact.to_owned(), ctx.theme.dim)), pane.width);
    for fact in standing {
        lines.extend(text::wrapped(&fact, pane.width, ctx.theme.title));
    }
    lines
}

fn missing(report: &StudentReport, pane: &Pane<'_>) -> Vec<Line<'static>> {
    let missing = report.work.iter().filter(|work| work.status() == "missing");
    let slugs: Vec<&str> = missing.map(|work| work.column.slug.as_str()).collect();
    if slugs.is_empty() {
        return Vec::new();
    }
    text::wrapped(&format!("Missing: {}", slugs.join(", ")), pane.width, pane.ctx.theme.bad).collect()
}

fn scores(report: &StudentReport, pane: &Pane<'_>) -> Vec<Line<'static>> {
    let assigned = report.work.iter().filter(|work| !work.cell.not_assigned);
    let shown: Vec<&StudentWork> = assigned.take(pane.ctx.overflow.lines_needed(pane.height)).collect();
    let widest = shown.iter().map(|work| text::width(&work.column.title)).max().unwrap_or(0);

    let room = if pane.width >= MIN_DETAILED_WIDTH { pane.width / 2 } else { pane.width };
    let title_width = widest.min(usize::from(room).saturating_sub(SCORE_WIDTH + 1));
    shown.into_iter().map(|work| score_line(work, title_width, pane)).collect()
}

/// Renders an assignment's title with its score, or else with its state.
fn score_line(work: &StudentWork, title_width: usize, pane: &Pane<'_>) -> Line<'static> {
    let ctx = pane.ctx;
    let score = work.cell.score.filter(|_| !work.cell.excused);
    let result = match (score, work.status()) {
        (Some(_), "graded") => Span::raw(work.score()),
        (Some(_), _) => Span::styled(work.score(), status_style(work, ctx)),
        (None, "") => Span::styled(ctx.glyphs.dash, ctx.theme.dim),
        (None, status) => Span::styled(status, status_style(work, ctx)),
    };
    let mut spans = vec![
        Span::raw(text::pad(&text::clean(&work.column.title), title_width, ctx.glyphs.ellipsis)),
        Span::styled(text::pad_left(&result.content, SCORE_WIDTH + 1, ctx.glyphs.ellipsis), result.style),
    ];

    if pane.width >= MIN_DETAILED_WIDTH {
        spans.push(Span::raw("  "));
        match score {
            Some(score) => {
                spans.extend(ctx.meter(score, work.column.points_possible, BAR_WIDTH, ctx.theme.focus));
            }
            None => spans.push(Span::raw(" ".repeat(BAR_WIDTH.into()))),
        }
        spans.push(Span::styled(format!("  {}", work.notes()), ctx.theme.info));
    }
    Line::from(spans)
}
