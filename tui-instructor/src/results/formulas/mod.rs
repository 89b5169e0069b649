//! Calculated columns, results and prerequisites.

pub mod admissions;
pub mod args;
pub mod command;
pub mod course_grade;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Query, Result, Session};
use lectern_grading::formula::{self, templates};
use lectern_grading::results;
use lectern_proto::v1::{self, EventKind};

/// Who may take an assignment that has a prerequisite, sorted by username.
#[derive(Clone, Debug, PartialEq)]
pub struct Admissions {
    pub hw: AssignmentRef,
}

impl Query for Admissions {
    type Output = Vec<v1::StudentAdmission>;
    const EVENTS: &[EventKind] = &[EventKind::Assignment, EventKind::Enrollment, EventKind::Grade, EventKind::Grading];

    fn course(&self) -> Option<&str> {
        Some(&self.hw.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let mut students = session.list(self.hw.request::<v1::ListAdmissionsRequest>()).await?;
        students.sort_by_cached_key(|row| row.student.as_ref().map(|student| student.username.clone()));
        Ok(students)
    }
}

fn is_admitted(row: &v1::StudentAdmission) -> bool {
    row.admission.as_ref().is_some_and(|admission| admission.admitted)
}

/// Replaces a column's formula, or adds the column at the end.
pub fn set_column(policy: &mut v1::GradingPolicy, name: &str, formula: String) {
    match policy.columns.iter_mut().find(|column| column.name == name) {
        Some(column) => column.formula = formula,
        None => policy.columns.push(v1::CalculatedColumn { name: name.into(), formula }),
    }
}

/// Renames a calculated column, and updates all references to it in the grading policy.
pub fn rename_column(policy: &mut v1::GradingPolicy, old: &str, new: &str) {
    for column in &mut policy.columns {
        column.formula = formula::rename(&column.formula, old, new);
        if column.name == old {
            column.name = new.into();
        }
    }
    for row in &mut policy.results {
        row.condition = formula::rename(&row.condition, old, new);
        if results::column_label(&row.label).is_some_and(|(name, _)| name == old) {
            row.label = row.label.replacen(old, new, 1);
        }
    }
}

/// Adds a condition to every passing grade: the student must score at least `percent` in the assignment or group
/// `part`.
pub fn add_hurdle(policy: &mut v1::GradingPolicy, part: &str, percent: &str, otherwise: Option<&str>) {
    let failed = otherwise.or(policy.levels.last().map(|level| &*level.name)).unwrap_or("fail");
    policy.results = templates::hurdle(&policy.results, !policy.levels.is_empty(), part, percent, failed);
}

/// Parses a result table, which decides the course grade. Each line is one row, such as `pass: total >= 50`.
pub fn parse_rows(text: &str) -> Vec<v1::ResultRow> {
    text.lines().filter(|line| !line.trim().is_empty()).map(results::parse_row).collect()
}
