//! The preview of an assignment: its points and dates, its task, and a histogram of its scores.

use lectern_frontend::features::coursework::assignment::{accepted, class_due_at_ms, class_lock_at_ms, outage_note};
use lectern_proto::v1;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::preview::Preview;
use ratatui::layout::Size;
use ratatui::text::{Line, Span};

use super::Pane;
use crate::assignments::assignment::{is_on_paper, reference};
use crate::results::gradebook::Statistics;
use crate::ui::{charts, labels};

/// The height of the histogram with its axis, in a tall preview.
const MAX_CHART_HEIGHT: u16 = 10;

pub fn assignment(assignment: &v1::Assignment, pane: &Pane<'_>) -> Option<Preview> {
    let settings = assignment.settings.as_ref()?;
    let lines = pane.with_aside(
        |pane| facts(assignment, settings, pane),
        |pane| task(settings, pane),
        |pane| scores(assignment, pane),
    );
    Some(Preview { title: settings.title.clone(), lines })
}

fn facts(assignment: &v1::Assignment, settings: &v1::AssignmentSettings, pane: &Pane<'_>) -> Vec<Line<'static>> {
    let ctx = pane.ctx;
    let date = |label: &str, at_ms: Option<i64>| Some(format!("{label} {}", ctx.time(at_ms?)));
    let mut facts = vec![
        Some(lectern_frontend::text::with_points(settings.points_possible)),
        date("opens", settings.unlock_at_ms.filter(|at| *at > ctx.now_ms)),
        date("due", class_due_at_ms(assignment)),
        outage_note(assignment, |at_ms| ctx.time(at_ms)),
    ];
    // A short preview keeps its rows for the task.
    if pane.height > 6 {
        facts.extend([
            date("closes", class_lock_at_ms(assignment)),
            (!is_on_paper(assignment)).then(|| format!("accepts {}", accepted(settings))),
            assignment.has_checker.then(|| "has tests".into()),
            settings.anonymous_grading.then(|| "graded anonymously".into()),
        ]);
    }
    ctx.facts(facts.into_iter().flatten().map(|fact| Span::styled(fact.clone(), ctx.theme.dim)), pane.width)
}

fn task(settings: &v1::AssignmentSettings, pane: &Pane<'_>) -> Vec<Line<'static>> {
    if settings.description.trim().is_empty() {
        return pane.note("No description.");
    }
    pane.markdown(&settings.description)
}

fn scores(assignment: &v1::Assignment, pane: &Pane<'_>) -> Vec<Line<'static>> {
    let no_scores = || pane.note("No scores yet.");
    if assignment.counts.unwrap_or_default().graded == 0 {
        return no_scores();
    }
    let statistics = match pane.load(reference(assignment).request::<Statistics>()) {
        Ok(statistics) if statistics.count == 0 => return no_scores(),
        Ok(statistics) => statistics,
        Err(placeholder) => return placeholder,
    };

    let median = labels::rounded(statistics.median);
    let possible = text::points(statistics.points_possible);
    let mut lines = pane.note(&format!("median {median}/{possible}, {} graded", statistics.count));
    lines.truncate(1);

    let size = Size::new(pane.width, pane.height.saturating_sub(1).min(MAX_CHART_HEIGHT));
    lines.extend(charts::column_lines(&statistics.histogram, ["0%", "100%"], pane.ctx.theme.info, size, pane.ctx));
    lines
}
