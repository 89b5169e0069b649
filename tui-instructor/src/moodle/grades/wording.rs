//! The words for a plan and its result, which the subcommand and the screen share.

use lectern_frontend::lti::{ColumnSettings, Points};
use lectern_frontend::text;

use super::{ColumnPlan, Plan, Report, ScoreChange};

/// One difference, with both values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    pub assignment: String,
    /// The student's username, or `(column)`.
    pub student: String,
    pub moodle: String,
    pub lectern: String,
    pub remark: String,
}

pub fn score(points: Option<Points>) -> String {
    points.map_or_else(|| "empty".into(), |points| text::points(points.0))
}

impl ColumnPlan {
    fn heading_row(&self) -> Row {
        let maximum = |settings: &ColumnSettings| format!("out of {}", score(Some(settings.maximum)));
        let old = self.existing.as_ref().map(|column| &column.settings);
        let label = &self.settings.label;
        Row {
            assignment: self.slug.clone(),
            student: "(column)".into(),
            moodle: old.map_or_else(|| "none".into(), maximum),
            lectern: maximum(&self.settings),
            remark: match old {
                None => format!("new: \"{label}\""),
                Some(old) if old.label != *label => format!("\"{}\" becomes \"{label}\"", old.label),
                Some(_) => "new maximum".into(),
            },
        }
    }

    fn score_row(&self, change: &ScoreChange) -> Row {
        Row {
            assignment: self.slug.clone(),
            student: change.username.clone(),
            moodle: score(change.before),
            lectern: score(change.after),
            remark: change.remark.into(),
        }
    }
}

impl Plan {
    pub fn rows(&self) -> Vec<Row> {
        let mut rows = Vec::new();
        for column in &self.columns {
            rows.extend(column.changes_settings().then(|| column.heading_row()));
            rows.extend(column.changes.iter().map(|change| column.score_row(change)));
        }
        rows
    }

    /// Says in a sentence or two what sending would do.
    pub fn summary(&self) -> String {
        if self.is_empty() && self.up_to_date == 0 {
            return "There are no scores to send.".into();
        }
        if self.is_empty() {
            return format!("Moodle is up to date, with {}.", text::count(self.up_to_date, "score", "scores"));
        }

        let new = self.columns.iter().filter(|column| column.existing.is_none()).count();
        let edited = self.columns.iter().filter(|column| column.changes_settings()).count() - new;
        let cleared = self.changes().filter(|change| change.after.is_none()).count();
        let amounts = [
            (new, "new column", "new columns"),
            (edited, "changed column", "changed columns"),
            (self.scores() - cleared, "score", "scores"),
            (cleared, "cell to clear", "cells to clear"),
        ];
        format!("{}. Students see them at once, and they count in Moodle's total.", list_amounts(&amounts))
    }

    /// Returns the notes, and what else the user should know before sending.
    pub fn warnings(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        if self.columns.iter().any(|column| column.existing.is_none()) {
            warnings.push("Work that already has an Assignment or a column in Moodle will count twice.".into());
        }

        let replaced = self.changes().filter(|change| change.before.is_some() && change.before != change.after).count();
        if replaced > 0 {
            warnings.push(format!("{} in Moodle will be replaced.", text::count(replaced, "score", "scores")));
        }
        let capped: usize = self.columns.iter().map(count_above_maximum).sum();
        if capped > 0 {
            let scores = text::count(capped, "score is", "scores are");
            warnings
                .push(format!("{scores} above the maximum. Moodle stores the maximum, unless its site allows more."));
        }
        if self.unposted > 0 {
            warnings
                .push(format!("{} here.", text::count(self.unposted, "unposted score stays", "unposted scores stay")));
        }

        warnings.extend(self.notes.iter().map(|note| text::clean(note)));
        warnings
    }

    fn changes(&self) -> impl Iterator<Item = &ScoreChange> {
        self.columns.iter().flat_map(|column| &column.changes)
    }
}

fn count_above_maximum(column: &ColumnPlan) -> usize {
    column.changes.iter().filter(|change| change.after > Some(column.settings.maximum)).count()
}

impl Report {
    pub fn summary(&self) -> String {
        let sent = list_amounts(&[(self.columns, "column", "columns"), (self.scores, "cell", "cells")]);
        match self.failures.len() {
            0 => format!("Updated in Moodle and read back: {sent}."),
            failed => format!("Moodle did not take {}. Updated: {sent}.", text::count(failed, "score", "scores")),
        }
    }

    /// Describes each cell that Moodle didn't take.
    pub fn failure_lines(&self) -> Vec<String> {
        let lines = self.failures.iter().map(|it| format!("{}, {}: {}.", it.assignment, it.student, it.reason));
        lines.map(|line| text::clean(&line)).collect()
    }
}

/// Joins the amounts that aren't 0, as in `2 columns and 5 scores`.
fn list_amounts(amounts: &[(usize, &str, &str)]) -> String {
    let present = amounts.iter().filter(|(number, ..)| *number > 0);
    let parts: Vec<String> = present.map(|(number, one, many)| text::count(*number, one, many)).collect();
    match &parts[..] {
        [] => "nothing".into(),
        [only] => only.clone(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}
