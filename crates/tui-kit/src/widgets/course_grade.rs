//! Draws the explanation of a course grade, for a student or the staff.

use lectern_frontend::features::grading::course_grade;
use lectern_frontend::features::grading::course_grade::LineKind;
use lectern_proto::v1::{ConditionState, ExplainCourseGradeResponse};
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::Line;

use super::scroll::Scroll;
use crate::render_context::Canvas;
use crate::text;

/// Draws the explanation of a course grade at the given scroll position. Long lines wrap with a hanging indent.
/// With `during_term`, it leads with the current grade.
pub fn view(
    explanation: &ExplainCourseGradeResponse,
    during_term: bool,
    scroll: &Scroll,
    area: Rect,
    canvas: &mut Canvas<'_>,
) {
    let theme = canvas.ctx.theme;
    let mut lines: Vec<Line<'static>> = Vec::new();
    let explain = if during_term { course_grade::explain_during_term } else { course_grade::explain };
    for line in explain(explanation) {
        let style = match line.kind {
            LineKind::Heading => theme.title,
            LineKind::Plain => Style::default(),
            LineKind::Detail => theme.dim,
            LineKind::Condition(ConditionState::Met) => theme.good,
            LineKind::Condition(ConditionState::Open) => theme.warn,
            LineKind::Condition(_) => theme.bad,
        };
        let mut parts = text::wrap(&line.text, usize::from(area.width).saturating_sub(line.indent + 2)).into_iter();
        let indent = " ".repeat(line.indent);
        lines.push(Line::styled(format!("{indent}{}", parts.next().unwrap_or_default()), style));
        lines.extend(parts.map(|part| Line::styled(format!("{indent}  {part}"), style)));
    }
    scroll.view(lines.len(), |index| lines[index].clone(), area, canvas);
}
