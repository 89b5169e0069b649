//! Finds the errors in a course's formulas and result table.

use std::fmt;

use lectern_proto::v1::GradingPolicy;

use super::{CourseRules, LETTER, column_label};
use crate::contract::Outline;
use crate::formula::{self, Catalog, Formula, FormulaError};

/// The maximum number of calculated columns in a course.
pub const MAX_COLUMNS: usize = 60;
/// The maximum number of rows in a result table.
pub const MAX_ROWS: usize = 100;
/// The maximum length of a row's label, in characters.
pub const MAX_LABEL: usize = 48;

/// An error in the structure of a grading policy's calculated columns or result table. Errors inside a formula are
/// reported as a `FormulaProblem` instead.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TableError {
    /// There are more than [`MAX_COLUMNS`] columns or [`MAX_ROWS`] rows.
    TooMany,
    /// A column's name is not valid.
    ColumnName(String),
    /// Two columns have the same name.
    DuplicateColumn(String),
    /// A label is longer than [`MAX_LABEL`], or contains a colon.
    Label(String),
    /// A row's label is a placeholder such as `{mark}`, but there is no column with that name.
    UnknownColumn(String),
    /// A label is [`LETTER`], but the course has no grading scheme.
    NoScheme,
    /// A row has no condition, but is not the last.
    Unconditional(String),
    /// The last row has a condition, so a student might match no row at all.
    NoLastRow,
}

/// Checks the names of a policy's columns and the form of its result table.
pub fn check_table(policy: &GradingPolicy) -> Result<(), TableError> {
    if policy.columns.len() > MAX_COLUMNS || policy.results.len() > MAX_ROWS {
        return Err(TableError::TooMany);
    }
    for (index, column) in policy.columns.iter().enumerate() {
        if !formula::is_column_name(&column.name) {
            return Err(TableError::ColumnName(column.name.clone()));
        }
        if policy.columns[..index].iter().any(|other| other.name == column.name) {
            return Err(TableError::DuplicateColumn(column.name.clone()));
        }
    }
    for (index, row) in policy.results.iter().enumerate() {
        let label = row.label.clone();
        let names_column =
            column_label(&label).is_some_and(|(name, _)| policy.columns.iter().any(|it| it.name == name));
        match (row.condition.is_empty(), index + 1 == policy.results.len()) {
            _ if label.chars().count() > MAX_LABEL || label.contains(':') => return Err(TableError::Label(label)),
            _ if label == LETTER && policy.levels.is_empty() => return Err(TableError::NoScheme),
            _ if label != LETTER && label.contains(['{', '}']) && !names_column => {
                return Err(TableError::UnknownColumn(label));
            }
            (true, false) => return Err(TableError::Unconditional(label)),
            (false, true) => return Err(TableError::NoLastRow),
            _ => {}
        }
    }
    Ok(())
}

/// Where a formula is used.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Place {
    /// The column with this name.
    Column(String),
    /// The condition of the result table's row with this label.
    Row(String),
    /// The prerequisite of the assignment with this slug.
    Prerequisite(String),
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Column(name) => write!(f, "the column {name}"),
            Self::Row(label) => write!(f, "the result {label}"),
            Self::Prerequisite(slug) => write!(f, "the prerequisite of {slug}"),
        }
    }
}

/// A formula that doesn't compile.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FormulaProblem {
    /// Where the formula is used.
    pub place: Place,
    /// The formula's text.
    pub formula: String,
    /// What is wrong with it.
    pub error: FormulaError,
}

/// Returns the formulas of a course that don't compile.
pub fn problems(policy: &GradingPolicy, outline: &Outline<'_>) -> Vec<FormulaProblem> {
    let mut rules = CourseRules::compile(policy, Catalog::new(outline, true));
    let mut problems = Vec::new();
    let mut report = |place: Place, formula: &Formula| {
        if let Err(error) = &formula.root {
            problems.push(FormulaProblem { place, formula: formula.text.clone(), error: error.clone() });
        }
    };
    for column in &rules.program.columns {
        report(Place::Column(column.name.clone()), &column.formula);
    }
    for (row, source) in rules.rows.iter().zip(&policy.results) {
        if let Some(condition) = &row.condition {
            report(Place::Row(source.label.clone()), condition);
        }
    }
    for (slug, formula) in &outline.prerequisites {
        report(Place::Prerequisite((*slug).into()), &rules.prerequisite(slug, formula).formula);
    }
    problems
}
