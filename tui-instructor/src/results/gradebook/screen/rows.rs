//! Converts gradebook data into the columns and cells of the grid.

use lectern_frontend::features::grading::course_grade;
use lectern_grading::{Percent, points};
use lectern_proto::v1;
use lectern_tui_kit::text;

use crate::ui::grid::{CellKind, GridCell, GridColumn, GridRow};
use crate::ui::{labels, names};

/// The number of columns before the calculated columns. They hold the current grade that the student sees, the one with
/// unposted scores where it differs, and the final grade.
pub const TOTAL_COLUMNS: usize = 3;

/// The index of the column with the current grade.
pub const CURRENT_COLUMN: usize = 0;
const UNPOSTED_COLUMN: usize = 1;

/// 100 %, in hundredths of a percent.
const HUNDRED_PERCENT: i64 = 10_000;

/// Returns the grid columns for a page: the totals, the calculated columns, the groups, then the assignments.
pub fn columns(page: &v1::GetGradebookResponse) -> Vec<GridColumn> {
    let percent = |title: &str, is_hidden_while_empty| GridColumn {
        title: text::clean(title),
        max_value: HUNDRED_PERCENT,
        format_mean: |mean| format!("{}%", two_decimals(mean)),
        is_hidden_while_empty,
    };
    let assignment = |column: &v1::GradebookColumn| GridColumn {
        title: format!("{}/{}", column.slug, text::points(column.points_possible)),
        max_value: column.points_possible,
        format_mean: labels::rounded,
        is_hidden_while_empty: false,
    };
    let number = |title: &str, is_hidden_while_empty| GridColumn {
        title: text::clean(title),
        max_value: 0,
        format_mean: labels::rounded,
        is_hidden_while_empty,
    };
    let first_total = page.rows.first().and_then(|row| row.total.as_ref());
    let total = |title, is_hidden_while_empty| match first_total {
        Some(total) if total.points.is_some() => number(title, is_hidden_while_empty),
        Some(total) if total.is_score => {
            GridColumn { format_mean: two_decimals, ..number(title, is_hidden_while_empty) }
        }
        _ => percent(title, is_hidden_while_empty),
    };
    let totals = [total("current", false), total("with unposted", true), total("final", true)];
    let calculated = page.calculated_columns.iter().map(|name| number(name, false));
    let groups = page.groups.iter().map(|group| match &*group.slug {
        slug @ ("current" | "final") => percent(&format!("{slug} group"), false),
        slug => percent(slug, false),
    });
    totals.into_iter().chain(calculated).chain(groups).chain(page.columns.iter().map(assignment)).collect()
}

impl GridRow for v1::GradebookRow {
    fn key(&self) -> &str {
        self.student.as_ref().map_or("", |student| &student.username)
    }

    fn name(&self, width: usize, ellipsis: &str) -> String {
        self.student.as_ref().map_or_default(|student| names::fit(student, width, ellipsis))
    }

    fn search_text(&self) -> String {
        let sections = self.sections().join("\n");
        format!("{}\n{}\n{}\n{sections}", labels::name(self.student.as_ref()), self.key(), self.sis_user_id)
    }

    fn sections(&self) -> Vec<&str> {
        [&self.section].into_iter().chain(&self.more_sections).map(String::as_str).collect()
    }

    fn details(&self) -> String {
        text::clean(format!("{}  {}", self.sis_user_id, self.section).trim())
    }

    fn cell(&self, column: usize) -> GridCell {
        let total = self.total.clone().unwrap_or_default();
        match column_kind(self, column) {
            ColumnKind::Current => {
                let posted = course_grade::posted_only(&total);
                total_cell(&posted, self.value(column), &posted.current_level)
            }
            ColumnKind::WithUnposted => total_cell(&total, self.value(column), &total.current_level),
            ColumnKind::Final if !total.override_label.is_empty() => {
                GridCell { text: text::clean(&total.override_label), kind: CellKind::Plain }
            }
            ColumnKind::Final if !total.problem.is_empty() => problem_cell(),
            ColumnKind::Final => total_cell(&total, self.value(column), &total.final_level),
            ColumnKind::Calculated(_) => self.value(column).map_or_else(problem_cell, |value| GridCell {
                text: course_grade::rounded(value),
                kind: CellKind::Plain,
            }),
            ColumnKind::Group(_) => percent_cell(self.value(column), ""),
            ColumnKind::Assignment(at) => self.cells.get(at).map_or_default(assignment_cell),
        }
    }

    fn value(&self, column: usize) -> Option<i64> {
        let total = self.total.as_ref();
        match column_kind(self, column) {
            ColumnKind::Current => match &total?.posted {
                Some(posted) => current_value(posted.current, posted.points),
                None => current_value(total?.current, total?.points),
            },
            ColumnKind::WithUnposted => {
                let total = total.filter(|total| total.posted.is_some())?;
                current_value(total.current, total.points)
            }
            ColumnKind::Final => {
                let (total, percent) = (total?, total?.r#override.or(total?.r#final.filter(|_| is_final(self)))?);
                Some(match (total.points, total.r#override) {
                    (Some(points), Some(_)) => points::share(percent, HUNDRED_PERCENT, points.final_possible)?,
                    (Some(points), None) => points.r#final,
                    (None, _) => percent,
                })
            }
            ColumnKind::Calculated(at) => self.calculated.get(at)?.value,
            ColumnKind::Group(at) => {
                let group = self.groups.get(at)?;
                Percent::of(group.current_score, group.current_possible).map(|percent| percent.0)
            }
            ColumnKind::Assignment(at) => self.cells.get(at)?.score.filter(|_| !self.cells[at].excused),
        }
    }

    /// Leaves a final grade out of the mean if a label, such as I (Incomplete) or W (Withdrawn), has replaced its
    /// percentage. Only some students have a grade with unposted scores, so that column has no mean.
    fn counts_in_mean(&self, column: usize) -> bool {
        match column_kind(self, column) {
            ColumnKind::Final => self.total.as_ref().is_none_or(|total| total.override_label.is_empty()),
            ColumnKind::WithUnposted => false,
            _ => true,
        }
    }

    fn bar_percent(&self) -> Option<i64> {
        let total = self.total.as_ref().filter(|total| !total.is_score)?;
        total.posted.as_ref().map_or(total.current, |posted| posted.current)
    }
}

/// Returns a current grade in the course's unit.
fn current_value(percent: Option<i64>, points: Option<v1::PointTotals>) -> Option<i64> {
    percent.map(|percent| points.map_or(percent, |points| points.current))
}

enum ColumnKind {
    Current,
    WithUnposted,
    Final,
    Calculated(usize),
    Group(usize),
    Assignment(usize),
}

fn column_kind(row: &v1::GradebookRow, column: usize) -> ColumnKind {
    // The entries for actual assignment groups come first. An entry without a group id holds the ungrouped assignments.
    let groups = row.groups.iter().take_while(|group| !group.group_id.is_empty()).count();
    match column.checked_sub(TOTAL_COLUMNS) {
        None if column == CURRENT_COLUMN => ColumnKind::Current,
        None if column == UNPOSTED_COLUMN => ColumnKind::WithUnposted,
        None => ColumnKind::Final,
        Some(at) => match at.checked_sub(row.calculated.len()) {
            None => ColumnKind::Calculated(at),
            Some(at) => at.checked_sub(groups).map_or(ColumnKind::Group(at), ColumnKind::Assignment),
        },
    }
}

/// Returns true if no work is still to come. Until then, the final grade is too low, because it counts future work as
/// 0. The server only looks at dates, so the cells are checked too.
fn is_final(row: &v1::GradebookRow) -> bool {
    row.is_final
        || row.total.as_ref().is_some_and(|total| !total.override_label.is_empty())
        || row.cells.iter().all(|cell| cell.score.is_some() || cell.excused || cell.missing)
}

/// Formats a course total in the course's unit, followed by its grade.
fn total_cell(total: &v1::CourseTotal, value: Option<i64>, level: &str) -> GridCell {
    let number = match value {
        Some(points) if total.points.is_some() => course_grade::rounded(points),
        Some(score) if total.is_score => two_decimals(score),
        _ => return percent_cell(value, level),
    };
    GridCell { text: format!("{number} {}", text::clean(level)).trim_end().into(), kind: CellKind::Plain }
}

/// Marks a value that cannot be calculated. The explanation of the course grade says why.
fn problem_cell() -> GridCell {
    GridCell { text: "error".into(), kind: CellKind::Bad }
}

/// Formats a percentage, followed by its letter grade if `level` isn't empty.
fn percent_cell(hundredths: Option<i64>, level: &str) -> GridCell {
    let Some(value) = hundredths else { return empty_cell() };
    let label = match level {
        "" => format!("{}%", two_decimals(value)),
        level => format!("{} {}", two_decimals(value), text::clean(level)),
    };
    GridCell { text: label, kind: CellKind::Plain }
}

/// Formats hundredths of a percent with both decimals, so that the numbers of a column look alike.
fn two_decimals(hundredths: i64) -> String {
    let sign = if hundredths < 0 { "-" } else { "" };
    format!("{sign}{}.{:02}", hundredths.abs() / 100, hundredths.abs() % 100)
}

fn empty_cell() -> GridCell {
    GridCell { text: "·".into(), kind: CellKind::Quiet }
}

/// Formats an assignment's cell. The score is in parentheses while it is hidden from the student.
fn assignment_cell(cell: &v1::GradebookCell) -> GridCell {
    let (label, kind) = match cell.score {
        _ if cell.not_assigned => ("n/a".into(), CellKind::Quiet),
        _ if cell.excused => ("excused".into(), CellKind::Quiet),
        _ if cell.hidden => ("anonymous".into(), CellKind::Quiet),
        Some(score) if cell.posted => (text::points(score), CellKind::Plain),
        Some(score) => (format!("({})", text::points(score)), CellKind::Plain),
        None if cell.needs_grading => ("to grade".into(), CellKind::ToDo),
        None if cell.missing => ("missing".into(), CellKind::Bad),
        None => return empty_cell(),
    };
    let late = if cell.late && cell.score.is_some() { "L " } else { "" };
    let dropped = if cell.dropped { "*" } else { "" };
    let frozen = if cell.frozen { "!" } else { "" };
    GridCell { text: format!("{late}{label}{frozen}{dropped}"), kind }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_current_grades_are_shown_only_if_they_differ() {
        let cells = |posted| {
            let total = Some(v1::CourseTotal { current: Some(6_000), posted, ..Default::default() });
            let row = v1::GradebookRow { total, ..Default::default() };
            [CURRENT_COLUMN, UNPOSTED_COLUMN].map(|column| row.cell(column).text)
        };
        assert_eq!(cells(None), ["60.00%", "·"]);
        assert_eq!(cells(Some(v1::PostedGrade { current: Some(10_000), ..Default::default() })), ["100.00%", "60.00%"]);
    }

    #[test]
    fn final_grade_mean_excludes_labelled_grades() {
        let row = |label: &str| v1::GradebookRow {
            total: Some(v1::CourseTotal { override_label: label.into(), ..Default::default() }),
            ..Default::default()
        };
        assert!(!row("W").counts_in_mean(2));
        assert!(row("W").counts_in_mean(0) && row("").counts_in_mean(2));
    }
}
