//! Checks scores against what the system that imports the file accepts.
//!
//! - Canvas accepts any score.
//! - Moodle's gradebook (`insert_grade_record` in `grade/import/csv/classes/load_data.php`) imports nothing if one score
//!   is out of range. Its error names neither the student nor the column.
//! - Moodle's grading worksheet (`mod/assign/feedback/offline/locallib.php`) skips such a score without an error.

use crate::spreadsheet::{Line, Number, fold};

use crate::sis::grades::columns::Columns;

/// The system that exported a file, and will import it again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Receiver {
    Canvas,
    MoodleGradebook,
    MoodleWorksheet,
}

impl Receiver {
    pub(super) fn detect(header: &Line, rows: &[Line], columns: &Columns) -> Self {
        if is_canvas_export(header, rows) {
            Self::Canvas
        } else if columns.possible.is_empty() {
            Self::MoodleGradebook
        } else {
            Self::MoodleWorksheet
        }
    }

    /// Says what becomes of scores that are out of range, and how to avoid it. Returns `None` if they are accepted.
    pub(super) fn warning(self) -> Option<String> {
        let fate = match self {
            Self::Canvas => return None,
            Self::MoodleGradebook => "Moodle refuses the whole file if one score is out of range",
            Self::MoodleWorksheet => "Moodle silently skips a score that is out of range",
        };
        Some(format!("{fate}. Cap the scores (--cap), or raise the maximum in Moodle"))
    }
}

/// Returns true for a gradebook of Canvas.
pub(super) fn is_canvas_export(header: &Line, rows: &[Line]) -> bool {
    let has_sis_column = header.cells.iter().any(|head| matches!(&*fold(head), "sis login id" | "sis user id"));
    let has_canvas_id = header.cells.iter().any(|head| fold(head) == "id");
    (has_sis_column && has_canvas_id) || possible_row(rows).is_some()
}

/// Returns the row in which Canvas gives each assignment's points.
pub(super) fn possible_row(rows: &[Line]) -> Option<&Line> {
    rows.iter().take(3).find(|row| row.cell(0) == "Points Possible")
}

/// A score that is below 0 or above the maximum.
pub(super) struct OutOfRange {
    /// The nearest score that is in range.
    pub nearest: i64,
    /// A description, such as "11 is above the maximum of 10".
    pub problem: String,
}

/// Checks a score in ten-thousandths of a point. `maximum` is `None` if it is unknown.
pub(super) fn check_range(score: i64, maximum: Option<i64>) -> Option<OutOfRange> {
    let number = |value| Number { value, rounded: false };
    if score < 0 {
        return Some(OutOfRange { nearest: 0, problem: format!("{} is below 0", number(score)) });
    }

    let maximum = maximum.filter(|maximum| score > *maximum)?;
    let problem = format!("{} is above the maximum of {}", number(score), number(maximum));
    Some(OutOfRange { nearest: maximum, problem })
}
