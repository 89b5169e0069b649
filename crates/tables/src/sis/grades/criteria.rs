//! Imports a separate score for each criterion of a rubric, from columns that are named after the criteria.

use crate::spreadsheet::{Line, Number};

use super::columns::Columns;
use super::people::label;
use super::rows::is_blank_score;
use super::{CellName, Reader};

/// A criterion of a rubric, such as one question of an exam.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Criterion {
    /// The criterion's key, such as `q1`.
    pub key: String,
    /// The criterion's title.
    pub title: String,
    /// The maximum score, in ten-thousandths of a point.
    pub possible: i64,
}

/// One student's scores by criterion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CriterionScores {
    /// The line number in the file.
    pub line: u64,
    /// The student's account id or, in anonymous grading, the number that stands for the student.
    pub student_id: String,
    /// The student's username or, in anonymous grading, the number that stands for the student.
    pub username: String,
    /// The criteria's keys and scores, in ten-thousandths of a point.
    pub scores: Vec<(String, i64)>,
}

impl Reader<'_> {
    /// Reads a row's scores by criterion. Returns false if the row's total must be imported instead.
    ///
    /// If the row has a total, the criterion scores are only used if they are complete and add up to that total. The
    /// sum can differ: for example, Gradescope's totals include adjustments that belong to no question.
    pub(super) fn read_criteria(&mut self, columns: &Columns, row: &Line, student_id: &str) -> bool {
        if columns.criteria.is_empty() {
            return false;
        }
        let criteria = self.criteria;
        let assignment = self.assignments[0];
        let mut edited = Vec::new();
        let (mut scores, mut problems) = (Vec::new(), Vec::new());
        for (at, criterion) in columns.criteria.iter().filter(|(at, _)| !is_blank_score(row.cell(*at))) {
            let (cell, criterion) = (row.cell(*at), &criteria[*criterion]);
            if self.should_import(columns, row, student_id, CellName::Criterion(&assignment.slug, &criterion.key), cell)
            {
                edited.push(&criterion.key);
            }
            match self.numbers.read(cell, Some(criterion.possible)) {
                Ok(score) if score.value <= criterion.possible => scores.push((criterion.key.clone(), score.value)),
                Ok(score) => {
                    let possible = Number { value: criterion.possible, rounded: false };
                    problems.push((&criterion.key, format!("{score} is more than the criterion's {possible} points")));
                }
                Err(why) => problems.push((&criterion.key, format!("`{cell}` {why}"))),
            }
        }
        let total = columns.scores.first().map(|(at, _)| row.cell(*at)).filter(|cell| !is_blank_score(cell));
        if let Some(total) = total {
            let sum: i64 = scores.iter().map(|(_, score)| score).sum();
            let adds_up = self.numbers.read(total, Some(sum)).is_ok_and(|total| total.value == sum);
            if scores.is_empty() || scores.len() < self.criteria.len() || !adds_up {
                if !scores.is_empty() {
                    let message = "where criteria are missing or don't add up to the total, only the total is imported";
                    self.notes.add_once(row.line, message);
                }
                return false;
            }
        }

        scores.retain(|(key, _)| edited.contains(&key));
        problems.retain(|(key, _)| edited.contains(key));
        for (key, problem) in problems {
            self.notes.add_skipped(row.line, &format!("{} {key}", label(columns, row)), problem);
        }
        if !scores.is_empty() {
            let username = self.people.by_user_id(student_id).map_or(student_id, |student| &student.username);
            let (student_id, username) = (student_id.to_owned(), username.to_owned());
            self.by_criterion.push(CriterionScores { line: row.line, student_id, username, scores });
        }
        true
    }
}
